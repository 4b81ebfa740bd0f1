/* What an option's value can hold; further flags of weir_option. */
#pragma once

enum {
    WEIR_OPTION_ADDRESS = 16,
    WEIR_OPTION_HEADERS = 32,
    WEIR_OPTION_KEY_FILE = 64,
    WEIR_OPTION_TRUST_FILE = 128
};
