// etcd-load PORT REQUESTS-AT-A-TIME SECONDS
//
// Sends transactions over gRPC. Like etcd's own client, it uses one HTTP/2 connection for all of
// them. Field numbers are those of etcd's rpc.proto.
#include "load.h"

#include <nghttp2/nghttp2.h>

struct bytes {
    size_t length;
    uint8_t data[text_max];
};

struct call {
    uint64_t asked_at;
    size_t sent;
    struct bytes request, answer;
};

// A gRPC message begins with a flag for compression and four bytes of length.
enum { prefix_length = 5 };

static void append(struct bytes *to, const void *data, size_t length) {
    if (length > text_max - to->length) fail("a message has more than %d bytes", text_max);
    memcpy(to->data + to->length, data, length);
    to->length += length;
}

// A string or a message. Each is shorter than 128 bytes, so its length takes one byte.
static void append_field(struct bytes *to, int number, const void *data, size_t length) {
    append(to, (uint8_t[]){(uint8_t)(number << 3 | 2), (uint8_t)length}, 2);
    append(to, data, length);
}

// TxnRequest.compare: the key's create_revision is 0.
static void require_absent(struct bytes *transaction, const char *key) {
    struct bytes compare;
    compare.length = 0;
    append(&compare, (uint8_t[]){2 << 3, 1, 5 << 3, 0}, 4);
    append_field(&compare, 3, key, strlen(key));
    append_field(transaction, 1, compare.data, compare.length);
}

// TxnRequest.success: a RequestOp with a PutRequest.
static void put(struct bytes *transaction, const char *key, const char *value) {
    struct bytes request, operation;
    request.length = operation.length = 0;
    append_field(&request, 1, key, strlen(key));
    append_field(&request, 2, value, strlen(value));
    append_field(&operation, 2, request.data, request.length);
    append_field(transaction, 2, operation.data, operation.length);
}

static void write_request(struct bytes *request, struct hold next) {
    char first[48], second[48], hold[32], name[24], details[72];
    snprintf(first, sizeof first, "seat/%ld/%ld", next.event, next.first_seat);
    snprintf(second, sizeof second, "seat/%ld/%ld", next.event, next.first_seat + 1);
    snprintf(hold, sizeof hold, "hold/%ld", next.number);
    snprintf(name, sizeof name, "%ld", next.number);
    snprintf(details, sizeof details, "user-%ld %ld %ld+2", next.number, next.event,
             next.first_seat);
    request->length = prefix_length;
    require_absent(request, first);
    require_absent(request, second);
    put(request, first, name);
    put(request, second, name);
    put(request, hold, details);
    uint32_t length = htonl((uint32_t)(request->length - prefix_length));
    memcpy(request->data + 1, &length, sizeof length);
}

// TxnResponse.succeeded, which follows the short header.
static bool has_succeeded(const struct bytes *answer) {
    const uint8_t *message = answer->data + prefix_length;
    if (answer->length < prefix_length + 2) return false;
    size_t at = 2 + (size_t)message[1];
    return answer->length >= prefix_length + at + 2 && message[at] == 2 << 3 && message[at + 1];
}

static ssize_t give_body(nghttp2_session *session, int32_t stream, uint8_t *to, size_t room,
                         uint32_t *flags, nghttp2_data_source *source, void *unused) {
    struct call *call = source->ptr;
    size_t left = call->request.length - call->sent, length = left < room ? left : room;
    memcpy(to, call->request.data + call->sent, length);
    call->sent += length;
    if (length == left) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return (ssize_t)length;
}

#define HEADER(name, value) {(uint8_t *)name, (uint8_t *)value, sizeof name - 1, sizeof value - 1}

static void ask(nghttp2_session *session, struct call *call) {
    static const nghttp2_nv headers[] = {
        HEADER(":method", "POST"), HEADER(":scheme", "http"), HEADER(":authority", "etcd"),
        HEADER(":path", "/etcdserverpb.KV/Txn"), HEADER("content-type", "application/grpc"),
        HEADER("te", "trailers"),
    };
    write_request(&call->request, next_hold());
    call->sent = call->answer.length = 0;
    call->asked_at = nanoseconds(CLOCK_MONOTONIC);
    nghttp2_data_provider body = {.source.ptr = call, .read_callback = give_body};
    size_t count = sizeof headers / sizeof *headers;
    if (nghttp2_submit_request(session, NULL, headers, count, &body, call) < 0)
        fail("a request could not be made");
}

static int take_body(nghttp2_session *session, uint8_t flags, int32_t stream, const uint8_t *data,
                     size_t length, void *unused) {
    struct call *call = nghttp2_session_get_stream_user_data(session, stream);
    append(&call->answer, data, length);
    return 0;
}

static int end_call(nghttp2_session *session, int32_t stream, uint32_t error, void *unused) {
    struct call *call = nghttp2_session_get_stream_user_data(session, stream);
    count_answer(!error && has_succeeded(&call->answer), call->asked_at);
    ask(session, call);
    return 0;
}

// Sends all frames that wait with as few system calls as possible.
static void flush(nghttp2_session *session, FILE *connection) {
    const uint8_t *frame;
    ssize_t length;
    while ((length = nghttp2_session_mem_send(session, &frame)) > 0)
        fwrite(frame, 1, (size_t)length, connection);
    if (length < 0 || fflush(connection) != 0) fail("a request could not be sent");
}

int main(int count, char **arguments) {
    if (count != 4) fail("give a port, the number of requests at a time, and seconds");
    begin(arguments[2], arguments[3]);
    int fd = connect_to(atoi(arguments[1]));
    FILE *connection = fdopen(fd, "w");
    struct call *calls = calloc((size_t)clients, sizeof *calls);
    nghttp2_session_callbacks *callbacks;
    nghttp2_session *session;
    if (!connection || !calls || nghttp2_session_callbacks_new(&callbacks)) fail("no memory");
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, take_body);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, end_call);
    if (nghttp2_session_client_new(&session, callbacks, NULL)) fail("no memory");
    static uint8_t received[1 << 16], unsent[1 << 16];
    setvbuf(connection, (char *)unsent, _IOFBF, sizeof unsent);
    nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, NULL, 0);
    nghttp2_session_set_local_window_size(session, NGHTTP2_FLAG_NONE, 0, 1 << 30);
    for (int index = 0; index < clients; index++) ask(session, &calls[index]);
    while (goes_on()) {
        flush(session, connection);
        ssize_t length = recv(fd, received, sizeof received, 0);
        if (length <= 0 || nghttp2_session_mem_recv(session, received, (size_t)length) < 0)
            fail("the connection broke");
    }
    report();
}
