// Debezium's PartitionRouting: chooses the partition of a change event by some of its fields.
#include <array>

#include "base/text/ascii.hpp"
#include "transforms/smt/change_event.hpp"
#include "transforms/smt/steps.hpp"
#include "transforms/smt/value_hash.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array partition_routing_options = {
    option{.name = "partition.payload.fields",
           .type = option_type::list,
           .required = true,
           .filled = true},
    option{.name = "partition.topic.num", .type = option_type::integer, .required = true},
    option{.name = "partition.hash.function",
           .initial = "java",
           .valid = "java|murmur",
           .any_case = true}};

// Null if the event has no such field.
data::value payload_field(const change_event& event, std::string_view path) {
    auto found = event.envelope;
    while (!data::is_null(found)) {
        const auto dot = path.find('.');
        auto name = base::java_trim(path.substr(0, dot));
        if (name == "change" && dot != path.npos) name = event.op == 'd' ? "before" : "after";
        found = or_default(member_of(found, name).value_or(data::make_null()));
        if (dot == path.npos) break;
        path.remove_prefix(dot + 1);
    }
    return found;
}

class partition_routing final : public step {
  public:
    partition_routing(const making& from, const settings& given)
        : paths_(given.list("partition.payload.fields")),
          count_(given.integer("partition.topic.num").value_or(1)),
          uses_murmur_(base::lower(given.text_or_empty("partition.hash.function")) == "murmur"),
          no_event_(from.warn),
          no_field_(from.warn) {
        if (count_ < 1) from.refuse("partition.topic.num", "must be at least 1");
    }

    outcome apply(data::record& change, data::arena&) override {
        const auto event = event_in(change.value);
        if (!event) report_no_event(change, no_event_);
        if (!event || event->op == 't' || event->op == 'm') return true;
        std::uint32_t sum = 0;
        bool has_field = false;
        for (const auto& path : paths_) {
            const auto found = payload_field(*event, path);
            if (data::is_null(found)) continue;
            has_field = true;
            sum += uses_murmur_ ? murmur_hash_of(found) : java_hash_of(found);
        }
        if (has_field) {
            // Debezium maps the greatest hash to 0.
            set_partition(change,
                          static_cast<std::int32_t>(sum & 0x7fffffffU) % INT32_MAX % count_);
        } else {
            no_field_.report(
                {"an event of ", data::view(change.topic),
                 " has no value in partition.payload.fields and is partitioned by its key",
                 event->op == 'd' ? "; deletes need REPLICA IDENTITY FULL" : ""});
        }
        return true;
    }

  private:
    std::vector<std::string> paths_;
    std::int32_t count_;
    bool uses_murmur_;
    step_warning no_event_;
    step_warning no_field_;
};

}  // namespace

made_step make_partition_routing(const making& from) {
    return std::make_unique<partition_routing>(from, from.read(partition_routing_options));
}

}  // namespace weir::transforms::smt
