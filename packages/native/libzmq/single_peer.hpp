#ifndef __ZMQ_SINGLE_PEER_HPP_INCLUDED__
#define __ZMQ_SINGLE_PEER_HPP_INCLUDED__

#include <algorithm>
#include <list>

#include "pipe.hpp"

namespace zmq
{
//  The pipes of a socket that has one peer at a time, oldest first.
//  The first pipe that has not ended belongs to the current peer.
//  Later pipes wait for its end.
class single_peer_t
{
  public:
    single_peer_t () : _current (_pipes.end ()) {}
    ~single_peer_t () { zmq_assert (_pipes.empty ()); }

    void attach (pipe_t *pipe_)
    {
        _pipes.push_back (pipe_);
        if (_current == _pipes.end ())
            --_current;
        activated (pipe_);
    }

    //  Frees a waiting pipe whose peer has left without a message.
    void activated (pipe_t *pipe_)
    {
        if (pipe_ != _pipes.front ())
            pipe_->check_read ();
    }

    void pipe_terminated (pipe_t *pipe_)
    {
        const iterator_t it = std::find (_pipes.begin (), _pipes.end (), pipe_);
        if (it == _current)
            ++_current;
        _pipes.erase (it);
    }

    //  Returns the pipe of the current peer, or NULL.
    pipe_t *current ()
    {
        for (; _current != _pipes.end (); ++_current)
            if (!(*_current)->has_ended ())
                return *_current;
        return NULL;
    }

    bool has_out ()
    {
        pipe_t *const pipe = current ();
        return pipe && pipe->check_write ();
    }

    bool has_in () { return read (NULL); }

    //  Reads a frame, beginning with those that earlier peers have left.
    //  With NULL, only checks for a frame.
    bool read (msg_t *msg_)
    {
        for (iterator_t it = _pipes.begin (); it != _pipes.end (); ++it) {
            if (msg_ ? (*it)->read (msg_) : (*it)->check_read ())
                return true;
            if (!(*it)->has_ended ())
                break;
        }
        return false;
    }

  private:
    typedef std::list<pipe_t *>::iterator iterator_t;
    std::list<pipe_t *> _pipes;

    //  All pipes before this one have ended.
    iterator_t _current;
};
}

#endif
