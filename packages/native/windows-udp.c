//  recvfrom, as libzmq expects it. Windows reports an error for a datagram that it has cut, and for an earlier one that could not be
//  delivered. After any error libzmq stops receiving on that socket, so one datagram from anybody would silence it.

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
