// schema_registry: what converters need from a schema registry, embedded or external. Any thread
// may call it, and a call may block for a few seconds.
//
// An error of a call is never a record's fault: the caller waits and retries. An unknown id is a
// result, not an error. Callers cache the results, so they make no call per record.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::data {

struct registered_schema {
    std::string type;  // AVRO, JSON or PROTOBUF
    std::string text;
    // The texts of all referenced schemas, each once and after those that it refers to.
    std::vector<std::string> references = {};
    std::string guid = {};  // a UUID; empty if the registry has no GUIDs
};

struct schema_registration {
    std::string_view subject;
    std::string_view text;  // an Avro schema without references
    bool normalizes = false;
    bool may_register = true;  // false: the subject must already have the schema
};

class schema_registry {
  public:
    // The error states the cause and the remedy, without secrets.
    template <class T>
    using result = std::expected<T, std::string>;
    using schema_pointer = std::shared_ptr<const registered_schema>;

    virtual ~schema_registry() = default;

    // Null if there is no such schema. A schema may come from a cache, but null must be current.
    virtual result<schema_pointer> find(std::int32_t id) = 0;
    // The same for a UUID in lower case.
    virtual result<schema_pointer> find_guid(std::string_view guid) = 0;
    // The current subjects of a schema, including soft-deleted ones; empty for an unknown id.
    virtual result<std::vector<std::string>> subjects_of(std::int32_t id) = 0;
    // The current ids in any order, including soft-deleted ones. A reader that meets many unknown
    // ids calls it instead of find(); after an error it continues with find().
    virtual result<std::vector<std::int32_t>> ids() = 0;
    // The id of the subject's newest version; 0 if there is none, or the login may not read it.
    virtual result<std::int32_t> latest_id(std::string_view subject) = 0;
    // Registers the schema, or looks it up. A refused or missing schema is an error.
    virtual result<std::int32_t> id_of(const schema_registration& schema) = 0;
    // Changes when the ids that callers have cached may be stale. It is cheap and does not block.
    virtual std::uint32_t generation() const { return 0; }
    // Likewise, when latest_id() would now return another version of a subject.
    virtual std::uint32_t version_changes() const { return 0; }
};

}  // namespace weir::connect::data
