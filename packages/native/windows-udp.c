//  Wraps recvfrom so that it behaves as libzmq expects. Windows reports an error if a datagram was truncated,
//  or if an earlier one could not be delivered. libzmq stops receiving on a socket after any error, so a
//  single datagram from any sender could disable it.

#include <winsock2.h>

typedef int (WSAAPI *receive_t) (SOCKET, char *, int, int, struct sockaddr *, int *);

//  Imported functions are called through pointers. The linker's --wrap gives the original this name.
extern receive_t __real___imp_recvfrom;

static int WSAAPI
s_receive (SOCKET handle, char *buffer, int size, int flags, struct sockaddr *sender, int *sender_size)
{
    int received = __real___imp_recvfrom (handle, buffer, size, flags, sender, sender_size);
    int error = received == SOCKET_ERROR? WSAGetLastError (): 0;
    if (error == WSAECONNRESET || error == WSAENETRESET)
        WSASetLastError (WSAEWOULDBLOCK);
    return error == WSAEMSGSIZE? size: received;
}

receive_t __wrap___imp_recvfrom = s_receive;
