/* SPDX-License-Identifier: MPL-2.0 */

#include "precompiled.hpp"
#include "host_lookup.hpp"
#include "ip.hpp"
#include "ip_resolver.hpp"
#include "mutex.hpp"

#ifdef ZMQ_HAVE_WINDOWS
#include <process.h>
#else
#include <netdb.h>
#include <pthread.h>
#include <unistd.h>
#endif

namespace
{
struct lookup_table_t
{
    zmq::mutex_t sync;

    //  A slot is free once its lookup is done.
    zmq::host_lookup_t::ptr_t slots[64];
};
}

//  Without IPv6, tcp_open_socket would have looked up the name again.
static bool system_has_ipv6 ()
{
    const zmq::fd_t s = zmq::open_socket (AF_INET6, SOCK_STREAM, IPPROTO_TCP);
    if (s == zmq::retired_fd)
        return errno != EAFNOSUPPORT;
#ifdef ZMQ_HAVE_WINDOWS
    closesocket (s);
#else
    close (s);
#endif
    return true;
}

static std::string find_numeric_host (const std::string &name_, bool ipv6_)
{
    zmq::ip_resolver_t resolver (
      zmq::ip_resolver_options_t ().allow_dns (true).ipv6 (ipv6_));
    zmq::ip_addr_t address;
    char host[NI_MAXHOST];
    if (resolver.resolve (&address, name_.c_str ()) != 0
        || getnameinfo (address.as_sockaddr (), address.sockaddr_len (), host,
                        sizeof host, NULL, 0, NI_NUMERICHOST)
             != 0)
        return "";
    return address.family () == AF_INET6 ? "[" + std::string (host) + "]" : host;
}

zmq::host_lookup_t::host_lookup_t (const std::string &name_, bool ipv6_) :
    _name (name_), _ipv6 (ipv6_), _host (name_), _is_done (0)
{
}

zmq::host_lookup_t::ptr_t zmq::host_lookup_t::start (const std::string &name_,
                                                     bool ipv6_)
{
    const bool ipv6 = ipv6_ && system_has_ipv6 ();

    //  It is never deleted, because I/O threads still connect during exit.
    static lookup_table_t *const table = new lookup_table_t;
    scoped_lock_t lock (table->sync);

    ptr_t *free_slot = NULL;
    for (ptr_t &slot : table->slots) {
        if (!slot || slot->is_done ())
            free_slot = &slot;
        else if (slot->_name == name_ && slot->_ipv6 == ipv6)
            return slot;
    }
    if (!free_slot)
        return ptr_t ();

    const ptr_t self = std::make_shared<host_lookup_t> (name_, ipv6);
    if (!start_thread (self))
        self->_is_done.store (1);
    *free_slot = self;
    return self;
}

//  The thread inherits the blocked signals of the I/O thread.
bool zmq::host_lookup_t::start_thread (const ptr_t &self_)
{
    ptr_t *const reference = new ptr_t (self_);

    //  On Windows, the end of the last context must not end Winsock under it.
    initialize_network ();
#ifdef ZMQ_HAVE_WINDOWS
    if (_beginthread (run, 0, reference) != static_cast<uintptr_t> (-1))
        return true;
#else
    pthread_t thread;
    const auto routine = [] (void *argument_) -> void * {
        run (argument_);
        return NULL;
    };
    if (pthread_create (&thread, NULL, routine, reference) == 0) {
        pthread_detach (thread);
        return true;
    }
#endif
    shutdown_network ();
    delete reference;
    return false;
}

void zmq::host_lookup_t::run (void *self_)
{
    const std::unique_ptr<ptr_t> reference (static_cast<ptr_t *> (self_));
    host_lookup_t &self = **reference;
    self._host = find_numeric_host (self._name, self._ipv6);
    shutdown_network ();
    self._is_done.store (1);
}
