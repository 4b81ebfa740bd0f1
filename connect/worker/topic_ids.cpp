#include "connect/worker/topic_ids.hpp"

#include "connect/kafka/builtin/admin.hpp"

namespace weir::connect::worker {

void ask_for_ids(const task_setup& setup, std::vector<std::string> topics,
                 side_question<topic_ids>& question) {
    if (topics.empty() || !kafka::builtin::supports_admin(setup.options->client_settings)) return;
    question.ask([topics = std::move(topics), client = client_options_of(*setup.options, "admin")] {
        topic_ids out;
        const auto found = kafka::builtin::admin(client).topic_ids(topics);
        for (std::size_t index = 0; found && index < topics.size(); ++index)
            out[topics[index]] = (*found)[index];
        return out;
    });
}

}  // namespace weir::connect::worker
