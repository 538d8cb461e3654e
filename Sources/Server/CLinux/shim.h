// What Glibc's Swift module leaves out. Don't define _GNU_SOURCE here: it changes libc structs and
// clashes with the toolchain's own module; don't include <sys/socket.h>: its constants would
// vanish from files that import only Glibc.
#ifndef HOLDFAST_CLINUX_SHIM_H
#define HOLDFAST_CLINUX_SHIM_H
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/signalfd.h>

struct sockaddr;
extern int accept4(int, struct sockaddr *, unsigned int *, int);
extern int gettid(void);
extern int malloc_trim(unsigned long);
// mallinfo2(3), whose header would bring malloc's other declarations twice.
struct holdfast_heap {
    unsigned long arena, ordblks, smblks, hblks, hblkhd, usmblks, fsmblks, uordblks, fordblks, keepcost;
};
extern struct holdfast_heap holdfast_heap_now(void) __asm__("mallinfo2");
// sched_getaffinity(2), with the set of processors as plain words.
extern int holdfast_affinity(int, unsigned long, unsigned long *) __asm__("sched_getaffinity");
extern char *secure_getenv(const char *);
extern int pthread_setname_np(unsigned long, const char *);
// Swift can't call a variadic function, such as curl_easy_setopt(3).
typedef void (*holdfast_variadic)(void);
static inline void holdfast_call_variadic(holdfast_variadic call, void *handle, int option, long value) {
    ((int (*)(void *, int, ...))call)(handle, option, value);
}
#endif
