//  Opens the descriptors of direct sockets.

#if defined (__linux__)
#if !defined (_GNU_SOURCE)
#define _GNU_SOURCE
#endif
#include "direct.h"
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

typedef union {
    struct sockaddr any;
    struct sockaddr_in ipv4;
    struct sockaddr_in6 ipv6;
    struct sockaddr_un local;
} address_t;

//  Parses a host and port. Returns the size of the address, or 0 if it is invalid.
static socklen_t
s_parse (address_t *address, const char *host, int port)
{
    memset (address, 0, sizeof (address_t));
    if (port < 0) {
        if (strlen (host) >= sizeof (address->local.sun_path))
            return 0;
        address->local.sun_family = AF_UNIX;
        memcpy (address->local.sun_path, host, strlen (host));
        return sizeof (address->local);
    }
    if (inet_pton (AF_INET, host, &address->ipv4.sin_addr) == 1) {
        address->ipv4.sin_family = AF_INET;
        address->ipv4.sin_port = htons ((uint16_t) port);
        return sizeof (address->ipv4);
    }
    address->ipv6.sin6_family = AF_INET6;
    address->ipv6.sin6_port = htons ((uint16_t) port);
    return inet_pton (AF_INET6, host, &address->ipv6.sin6_addr) == 1? sizeof (address->ipv6): 0;
}

static void
s_set_option (int descriptor, int level, int option, int value)
{
    setsockopt (descriptor, level, option, &value, sizeof (value));
}

//  The kernel grows TCP buffers automatically, but not IPC buffers. Data that does not fit costs an extra
//  copy, and is sent by the I/O thread.
enum { IPC_BUFFER_SIZE = 1 << 20 };

//  Accepted TCP connections inherit the options of their listener.
static int
s_open (int family)
{
    int descriptor = socket (family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (descriptor < 0)
        return -errno;
    if (family == AF_UNIX)
        s_set_option (descriptor, SOL_SOCKET, SO_SNDBUF, IPC_BUFFER_SIZE);
    else
        s_set_option (descriptor, IPPROTO_TCP, TCP_NODELAY, 1);
    if (family == AF_INET6)
        s_set_option (descriptor, IPPROTO_IPV6, IPV6_V6ONLY, 0);
    return descriptor;
}

static int
s_close_with_errno (int descriptor)
{
    int reason = errno;
    close (descriptor);
    return -reason;
}

int
address_listen (const char *host, int port)
{
    address_t address;
    socklen_t size = s_parse (&address, host, port);
    int descriptor = size? s_open (address.any.sa_family): -EINVAL;
    if (descriptor < 0)
        return descriptor;
    if (port >= 0) {
        s_set_option (descriptor, SOL_SOCKET, SO_REUSEADDR, 1);
        s_set_option (descriptor, SOL_SOCKET, SO_KEEPALIVE, 1); //  Peers before ZMTP 3.0 get no heartbeats
    }
    return bind (descriptor, &address.any, size) == 0 && listen (descriptor, SOMAXCONN) == 0? descriptor: s_close_with_errno (descriptor);
}

//  Detects a TCP self-connection. If nothing listens on a local port, the kernel may choose that same port as
//  the source port, which connects the socket to itself.
static bool
s_is_self_connected (int descriptor, const address_t *target, socklen_t size)
{
    address_t own;
    memset (&own, 0, sizeof (own));
    return target->any.sa_family != AF_UNIX && getsockname (descriptor, &own.any, &size) == 0 && memcmp (&own, target, size) == 0;
}

int
address_connect (const char *host, int port)
{
    address_t address;
    socklen_t size = s_parse (&address, host, port);
    int descriptor = size? s_open (address.any.sa_family): -EINVAL;
    if (descriptor < 0)
        return descriptor;
    if (connect (descriptor, &address.any, size) != 0 && errno != EINPROGRESS)
        return s_close_with_errno (descriptor);
    if (!s_is_self_connected (descriptor, &address, size))
        return descriptor;
    //  Close with a TCP reset, which frees the port immediately
    setsockopt (descriptor, SOL_SOCKET, SO_LINGER, &(struct linger) { 1, 0 }, sizeof (struct linger));
    errno = ECONNREFUSED;
    return s_close_with_errno (descriptor);
}

int
address_accept (int listener)
{
    address_t address;
    socklen_t size = sizeof (address);
    int descriptor = accept4 (listener, &address.any, &size, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (descriptor >= 0 && address.any.sa_family == AF_UNIX)
        s_set_option (descriptor, SOL_SOCKET, SO_SNDBUF, IPC_BUFFER_SIZE);
    return descriptor;
}

int
address_local_port (int descriptor)
{
    address_t address;
    socklen_t size = sizeof (address);
    if (getsockname (descriptor, &address.any, &size) != 0 || address.any.sa_family == AF_UNIX)
        return -1;
    return ntohs (address.any.sa_family == AF_INET? address.ipv4.sin_port: address.ipv6.sin6_port);
}

void
address_of_peer (int descriptor, char *text, size_t size)
{
    address_t address;
    struct ucred peer;
    socklen_t address_size = sizeof (address), peer_size = sizeof (peer);
    text [0] = 0;
    if (getpeername (descriptor, &address.any, &address_size) != 0)
        return;
    if (address.any.sa_family == AF_INET)
        inet_ntop (AF_INET, &address.ipv4.sin_addr, text, (socklen_t) size);
    else
    if (address.any.sa_family == AF_INET6)
        inet_ntop (AF_INET6, &address.ipv6.sin6_addr, text, (socklen_t) size);
    else
    if (getsockopt (descriptor, SOL_SOCKET, SO_PEERCRED, &peer, &peer_size) == 0)
        snprintf (text, size, "localhost:%u:%u:%d", peer.uid, peer.gid, peer.pid);
}

#endif
