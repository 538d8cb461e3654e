// redis-load PORT CONNECTIONS SECONDS SHA1-OF-THE-SCRIPT
//
// Sends the script and WAIT in one write, as a client library's pipeline does.
#include "load.h"

struct connection {
    int fd;
    uint64_t asked_at;
    size_t length;
    char answer[text_max];
};

static const char *script;

static int write_request(char *text, struct hold next) {
    long number = next.number, event = next.event, seat = next.first_seat;
    char first[64], second[64], hold[64], name[64], details[64];
    int lengths[] = {
        snprintf(first, sizeof first, "seat:%ld:%ld", event, seat),
        snprintf(second, sizeof second, "seat:%ld:%ld", event, seat + 1),
        snprintf(hold, sizeof hold, "hold:%ld", number),
        snprintf(name, sizeof name, "%ld", number),
        snprintf(details, sizeof details, "user-%ld %ld %ld+2", number, event, seat),
    };
    return snprintf(
        text, text_max,
        "*8\r\n$7\r\nEVALSHA\r\n$40\r\n%s\r\n$1\r\n3\r\n"
        "$%d\r\n%s\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n"
        "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$1\r\n0\r\n",
        script, lengths[0], first, lengths[1], second, lengths[2], hold, lengths[3], name,
        lengths[4], details);
}

static void ask(struct connection *connection) {
    char text[text_max];
    int length = write_request(text, next_hold());
    connection->length = 0;
    connection->asked_at = nanoseconds(CLOCK_MONOTONIC);
    if (send(connection->fd, text, (size_t)length, MSG_NOSIGNAL) != length)
        fail("a request could not be sent: %s", strerror(errno));
}

// Counts the answer and asks again, once both replies have arrived.
static void hear(struct connection *connection) {
    char *answer = connection->answer;
    size_t space = text_max - 1 - connection->length;
    ssize_t count = recv(connection->fd, answer + connection->length, space, 0);
    if (count <= 0) fail("a connection broke, or an answer has more than %d bytes", text_max - 1);
    connection->length += (size_t)count;
    answer[connection->length] = 0;
    const char *line_end = strstr(answer, "\r\n");
    if (!line_end || !strstr(line_end + 2, "\r\n")) return;
    bool is_hold = strncmp(answer, ":1\r", 3) == 0 && line_end[2] == ':' && line_end[3] > '0';
    static int complaints;
    if (!is_hold && complaints++ == 0) fprintf(stderr, "the first refusal: %s\n", answer);
    count_answer(is_hold, connection->asked_at);
    ask(connection);
}

int main(int count, char **arguments) {
    if (count != 5) fail("give a port, connections, seconds and the script's hash");
    script = arguments[4];
    begin(arguments[2], arguments[3]);
    int loop = epoll_create1(0);
    struct connection *all = calloc((size_t)clients, sizeof *all);
    if (loop < 0 || !all) fail("no epoll or no memory");
    for (int index = 0; index < clients; index++) {
        struct epoll_event event = {.events = EPOLLIN, .data.ptr = &all[index]};
        all[index].fd = connect_to(atoi(arguments[1]));
        if (epoll_ctl(loop, EPOLL_CTL_ADD, all[index].fd, &event) != 0) fail("epoll refuses");
    }
    for (int index = 0; index < clients; index++) ask(&all[index]);
    struct epoll_event events[256];
    while (goes_on()) {
        int ready = epoll_wait(loop, events, 256, 100);
        for (int index = 0; index < ready; index++) hear(events[index].data.ptr);
    }
    report();
}
