<?php
// Does Composer's work for Debian's Guzzle and the client in the working directory.

require 'GuzzleHttp/autoload.php';

spl_autoload_register(function (string $class): void {
    if (str_starts_with($class, $prefix = 'OpenAPI\\Client\\')) {
        require getcwd() . '/lib/' . strtr(substr($class, strlen($prefix)), '\\', '/') . '.php';
    }
});

// A pattern that doesn't compile is only a warning.
set_error_handler(
    fn (int $level, string $message) => throw new ErrorException($message), E_WARNING | E_NOTICE);
