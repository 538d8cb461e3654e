#pragma once

#include <stddef.h>

/// A file of the pages that nodes serve, as the program has it in its own.
struct holdfast_page {
    /// Below `pages`: `buyer/index.html`.
    const char *_Nonnull path;
    const unsigned char *_Nonnull bytes;
    size_t size;
};

/// All of them; `count` is set to their number.
const struct holdfast_page *_Nonnull holdfast_pages(size_t *_Nonnull count);

/// The texts of `/openapi.json`, from the manual's `descriptions.txt`.
const unsigned char *_Nonnull holdfast_descriptions(size_t *_Nonnull size);
