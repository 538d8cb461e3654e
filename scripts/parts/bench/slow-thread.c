/* Preloaded into a node, this makes its main thread k times slower, where k is the control number.
 * Before each turn, the thread sleeps for k - 1 times the processor time of the last one. */
#define _GNU_SOURCE
#include <sys/epoll.h>
#include <time.h>

#include "../../../chaos/parts/control.h"

/* Sleeping takes processor time too, so smaller debts are collected first. */
static const int64_t sleep_nanoseconds_min = 200000;

static _Thread_local int is_main_thread;

__attribute__((constructor)) static void mark_main_thread(void) { is_main_thread = 1; }

static int64_t nanoseconds(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * INT64_C(1000000000) + time.tv_nsec;
}

static void pay_for_turn(int64_t slowdown) {
    static int64_t counted, owed;
    int64_t used = nanoseconds(CLOCK_THREAD_CPUTIME_ID);
    if (counted) owed += (used - counted) * (slowdown - 1);
    counted = used;
    if (owed < sleep_nanoseconds_min) return;
    int64_t start = nanoseconds(CLOCK_MONOTONIC);
    nanosleep(&(struct timespec){owed / 1000000000, owed % 1000000000}, NULL);
    /* If this sleep was too long or too short, the next one makes up for it. */
    owed -= nanoseconds(CLOCK_MONOTONIC) - start;
    counted = nanoseconds(CLOCK_THREAD_CPUTIME_ID);
}

int epoll_wait(int epoll, struct epoll_event *events, int count, int timeout) {
    if (is_main_thread && control && *control > 1) {
        int64_t start = nanoseconds(CLOCK_MONOTONIC);
        pay_for_turn(*control);
        int slept = (int)((nanoseconds(CLOCK_MONOTONIC) - start) / 1000000);
        if (timeout > 0) timeout = timeout > slept ? timeout - slept : 0;
    }
    return epoll_pwait(epoll, events, count, timeout, NULL);
}
