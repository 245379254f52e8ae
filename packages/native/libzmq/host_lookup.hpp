/* SPDX-License-Identifier: MPL-2.0 */

#ifndef __ZMQ_HOST_LOOKUP_HPP_INCLUDED__
#define __ZMQ_HOST_LOOKUP_HPP_INCLUDED__

#include <memory>
#include <string>

#include "atomic_ptr.hpp"

namespace zmq
{
//  Looks up a host name in a detached thread. That thread uses nothing but this
//  object, so it may outlive connecters, contexts and static destructors.
class host_lookup_t
{
  public:
    typedef std::shared_ptr<host_lookup_t> ptr_t;

    host_lookup_t (const std::string &name_, bool ipv6_);

    //  Returns the running lookup of a name, or starts one. Returns an empty
    //  pointer if too many are running.
    static ptr_t start (const std::string &name_, bool ipv6_);

    bool is_done () const { return _is_done.load () != 0; }

    //  Once it is done: the host for an endpoint, or "" if the lookup has
    //  failed. This is still the name if no thread could start.
    const std::string &host () const { return _host; }

  private:
    static bool start_thread (const ptr_t &self_);
    static void run (void *self_);

    const std::string _name;
    const bool _ipv6;
    std::string _host;
    atomic_value_t _is_done;

    ZMQ_NON_COPYABLE_NOR_MOVABLE (host_lookup_t)
};
}

#endif
