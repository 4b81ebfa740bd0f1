// command: what the verbs that connect to a broker share.
#pragma once

#include <optional>
#include <string>

#include "cli/client/option_table.hpp"
#include "cli/client/topic_reader.hpp"
#include "connect/pipeline/reader.hpp"

namespace weir::cli {

// Where the brokers are: --bootstrap, or what --file says, or 127.0.0.1:9092.
struct broker_choice {
    std::string bootstrap;
    std::string file;
    std::string properties;
    std::string registry = {};  // see registry_search.hpp
};
verb_option bootstrap_option(broker_choice& into);
verb_option file_option(broker_choice& into);
verb_option config_option(broker_choice& into);
// Nothing after printing what is wrong with the file.
std::optional<cluster_access> cluster_of(const broker_choice& choice);
// Prints the errors of the keys that begin with one of `keys`. The rest of the pipeline does not
// matter, so its secrets need not be set.
bool has_valid(const connect::pipeline::reading& read, const std::vector<std::string>& keys);
// The same for the keys that give the broker's address and the login.
bool has_valid_access(const connect::pipeline::reading& read);

// Tells "weir VERB: problem" on standard error; gives exit_failed.
int fail(std::string_view verb, std::string_view problem);

}  // namespace weir::cli
