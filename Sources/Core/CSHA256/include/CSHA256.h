// SHA-256's compression function in the processor's own instructions, which Swift can't emit.
#include <stdbool.h>
#include <stdint.h>

bool holdfast_has_sha256_instructions(void);

// Adds a block of 64 bytes to the eight words of `state`. The processor must have the instructions.
void holdfast_sha256_compress(void *state, const void *block, const uint32_t *round_constants);
