// `weir broker` without the other verbs, which would double the ThreadSanitizer build.
#include <string_view>

#include "cli/broker.hpp"
#include "cli/verb.hpp"

int main(int count, char** values) {
    if (count < 2 || std::string_view(values[1]) != "broker") return weir::cli::exit_usage;
    return weir::cli::run_broker({values + 2, values + count});
}
