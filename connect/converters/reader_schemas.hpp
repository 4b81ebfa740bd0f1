// reader_schemas: the compiled schemas of one registry_reader. Found schemas are kept; misses are
// remembered for one batch. Pure except for the registry; one thread at a time.
#pragma once

#include <map>

#include "connect/avro/program.hpp"
#include "connect/data/schema_registry.hpp"

namespace weir::connect::converters {

// A reference to a schema is byte 0 and an id, or byte 1 and a GUID.
inline constexpr std::size_t id_reference_bytes = 5;
inline constexpr std::size_t guid_reference_bytes = 17;

// The id in decimal, or the GUID as a UUID.
std::string reference_text(std::string_view reference);

// A schema as it is read on one topic.
struct resolved_schema {
    std::uint64_t checked_at = 0;       // the reader's version epoch
    std::int32_t latest_id = 0;         // of the topic's subject
    std::optional<avro::program> code;  // none if that version changes nothing
};

struct reader_schema {
    std::string reference;
    bool is_known = false;
    bool is_json = false;
    avro::program code;
    std::string error;                             // why no record of this schema can be read
    std::vector<std::string> subjects;             // sorted
    std::uint64_t asked_in_batch = 0;              // for the subjects, or for an unknown schema
    data::schema_registry::schema_pointer source;  // null unless later versions apply to it
    std::map<std::string, resolved_schema, std::less<>> resolved;  // by topic
    std::string accepted_topic;  // the last topic that was found to use the schema
};

class reader_schemas {
  public:
    template <class T>
    using result = data::schema_registry::result<T>;

    reader_schemas(std::shared_ptr<data::schema_registry> registry, bool is_key);
    ~reader_schemas();

    // Invalidates the results of find().
    void start_batch();
    // Never null; valid until the next call.
    result<reader_schema*> find(std::string_view reference, data::schema_store& store);
    // Whether the schema is in the subject TOPIC-key or TOPIC-value. With `any_strategy`, the
    // subjects that are named after the record count too.
    result<bool> belongs_to(reader_schema& schema, std::string_view topic, bool any_strategy);
    // The program with the defaults and aliases of the newest version in the topic's subject. That
    // version is looked up again whenever the reader has met another schema, or the registry
    // reports a change.
    result<const avro::program*> program_for(reader_schema& schema, std::string_view topic);

  private:
    result<std::int32_t> latest_id(std::string_view topic, const reader_schema& schema);
    void forget_versions();
    bool is_current(const reader_schema& schema) const;
    bool may_exist(std::int32_t id);
    bool has_subject(const reader_schema& schema, std::string_view topic, bool any_strategy);

    std::shared_ptr<data::schema_registry> registry_;
    bool is_key_;
    std::uint32_t generation_ = 0;       // of the registry
    std::uint32_t version_changes_ = 0;  // likewise
    data::schema_store* store_ = nullptr;
    std::map<std::string, reader_schema, std::less<>> schemas_;
    reader_schema unknown_;
    std::uint64_t batch_ = 0;                       // 0: the caller marks no batches
    std::size_t misses_ = 0;                        // in this batch
    std::optional<std::vector<std::int32_t>> ids_;  // all of the registry, listed in this batch
    std::string subject_;
    std::uint64_t version_epoch_ = 0;
    std::map<std::string, std::int32_t> latest_ids_;  // by subject, in this epoch
};

}  // namespace weir::connect::converters
