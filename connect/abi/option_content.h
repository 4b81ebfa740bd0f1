/* Further flags of weir_option: what the option's value can hold. Set at most one. */
#pragma once

enum {
    WEIR_OPTION_ADDRESS = 16,    /* URLs, HOST:PORT or a DSN; the host hides its login */
    WEIR_OPTION_HEADERS = 32,    /* HTTP headers; the host hides their values */
    WEIR_OPTION_KEY_FILE = 64,   /* a key or password file, kept from connectors created by REST */
    WEIR_OPTION_TRUST_FILE = 128 /* a file of authorities, which those may share but not change */
};
