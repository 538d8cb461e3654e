// What the loads for etcd and Redis share. They ask for two-seat holds as `holdfast-bench holds`
// does: each client sends its next request when the last one is answered, seats are pairs that
// nobody has asked for yet, scattered in events of 80,000, and the first second is not counted.
// The report is one line of JSON, with the names that holdfast-bench uses.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum {
    pairs_per_event = 40000,
    // Coprime to the pairs, so that each comes once and neighbours come far apart.
    stride = 24721,
    warm_up_seconds = 1,
    connections_max = 10000,
    text_max = 2048,
    bucket_us = 10,
    bucket_count = 1000 * 1000,
};

struct hold {
    long number, event, first_seat;
};

static _Noreturn void fail(const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    fputs("error: ", stderr);
    vfprintf(stderr, format, arguments);
    fputc('\n', stderr);
    exit(1);
}

static uint64_t nanoseconds(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

static int connect_to(int port) {
    struct sockaddr_in address = {
        .sin_family = AF_INET,
        .sin_port = htons((uint16_t)port),
        .sin_addr.s_addr = htonl(INADDR_LOOPBACK),
    };
    int fd = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    if (fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof address) != 0)
        fail("no connection to port %d: %s", port, strerror(errno));
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return fd;
}

static struct hold next_hold(void) {
    static long count;
    long number = count++;
    long pair = number % pairs_per_event * stride % pairs_per_event;
    return (struct hold){number, number / pairs_per_event, pair * 2};
}

static uint32_t buckets[bucket_count];
static long accepted, refused;
static int clients, seconds;
static uint64_t start, end, processor;

static void begin(const char *client_count, const char *duration) {
    clients = atoi(client_count), seconds = atoi(duration);
    if (clients < 1 || clients > connections_max || seconds < 1) fail("out of range");
    start = nanoseconds(CLOCK_MONOTONIC) + warm_up_seconds * 1000000000ULL;
    end = start + (uint64_t)seconds * 1000000000;
}

static bool goes_on(void) {
    uint64_t now = nanoseconds(CLOCK_MONOTONIC);
    if (!processor && now >= start) processor = nanoseconds(CLOCK_PROCESS_CPUTIME_ID);
    return now < end;
}

static void count_answer(bool is_hold, uint64_t asked_at) {
    uint64_t now = nanoseconds(CLOCK_MONOTONIC), bucket = (now - asked_at) / (bucket_us * 1000);
    if (now < start || now >= end) return;
    if (is_hold) buckets[bucket < bucket_count ? bucket : bucket_count - 1]++;
    is_hold ? accepted++ : refused++;
}

static long percentile(double share) {
    long seen = 0, bucket = 0;
    while (bucket < bucket_count - 1 && (seen += buckets[bucket]) < (double)accepted * share)
        bucket++;
    return bucket * bucket_us;
}

static void report(void) {
    long spent = (long)(nanoseconds(CLOCK_PROCESS_CPUTIME_ID) - processor);
    long answers = accepted + refused;
    printf("{\"per_second\":%ld,\"accepted\":%ld,\"refused\":%ld,\"connections\":%d,"
           "\"latency_us\":{\"p50\":%ld,\"p99\":%ld},\"generator_cpu_ns_per_request\":%ld}\n",
           accepted / seconds, accepted, refused, clients, percentile(0.5), percentile(0.99),
           spent / (answers ? answers : 1));
}
