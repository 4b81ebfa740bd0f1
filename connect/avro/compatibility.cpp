// The check has three passes, none of them recursive. The first visits each pair of a reader's and
// a writer's type once, and records which pairs it depends on. The second spreads failures to the
// dependent pairs, so a cycle without a failure is readable. The third follows the failed pairs
// from the root and describes them.
#include "connect/avro/compatibility.hpp"

#include <fmt/format.h>

#include <map>
#include <utility>

namespace weir::connect::avro {
namespace {

constexpr std::size_t comparison_steps_max = 1'000'000;
constexpr std::size_t path_bytes_max = 400;

bool kind_reads(kind reader, kind writer) {
    if (reader == kind::string || reader == kind::bytes)
        return writer == kind::string || writer == kind::bytes;
    // The numbers are declared in the order of promotion.
    return reader == writer ||
           (kind::int32 <= writer && writer < reader && reader <= kind::float64);
}

class compatibility_checker {
  public:
    explicit compatibility_checker(const schema_pair& schemas) : schemas_(schemas) {
        index_names();
    }

    std::vector<incompatibility> run() {
        pair_of({schemas_.reader.root, schemas_.writer.root});
        for (current_ = 0; current_ < pairs_.size(); ++current_) {
            compare();
            if (steps_ <= comparison_steps_max) continue;
            reasons_.push_back({"TOO_COMPLEX", "/", "the schemas have too many pairs of types"});
            return std::move(reasons_);
        }
        spread_failures();
        is_describing_ = true;
        pairs_[0].is_described = true;
        if (pairs_[0].has_failed()) pending_.push_back(0);
        for (std::size_t next = 0; next < pending_.size() && !has_enough_reasons(); ++next) {
            current_ = pending_[next];
            compare();
        }
        return std::move(reasons_);
    }

  private:
    using pair_index = std::uint32_t;
    using reader_and_writer = std::pair<node_index, node_index>;
    using name_index = std::multimap<std::pair<const void*, std::string_view>, node_index>;

    struct type_pair {
        reader_and_writer types;
        // A reader's union has one chance for each branch that might read the value.
        std::int32_t chances = 1;
        std::vector<pair_index> dependents;
        // How the third pass has reached this pair.
        bool is_described = false;
        pair_index parent = 0;
        std::string_view step;

        bool has_failed() const { return chances <= 0; }
    };

    void add_name(const void* list, std::string_view name, node_index type) {
        names_.insert({{list, name}, type});
    }

    // Without an index, wide records, enums and unions would take quadratic time.
    void index_names() {
        for (const auto& type : schemas_.writer.nodes)
            for (const auto& each : type.fields)
                add_name(&type.fields, each.name, each.type);
        for (const auto& type : schemas_.reader.nodes) {
            for (const auto& symbol : type.symbols)
                add_name(&type.symbols, symbol, 0);
            for (const auto& alias : type.aliases)
                add_name(&type.aliases, alias, 0);
            if (type.type != kind::union_of) continue;
            for (const auto branch : type.children) {
                add_name(&type.children, schemas_.reader[branch].simple_name(), branch);
                for (const auto& alias : schemas_.reader[branch].aliases) {
                    if (++steps_ > comparison_steps_max) return;
                    add_name(&type.children, split_name(alias).simple, branch);
                }
            }
        }
    }

    // Appends the types that have this name in the list.
    void find_types(const void* list, std::string_view name, std::vector<node_index>& into) {
        ++steps_;
        for (auto [at, end] = names_.equal_range({list, name}); at != end; ++at, ++steps_)
            into.push_back(at->second);
    }

    bool has_name(const void* list, std::string_view name) {
        ++steps_;
        return names_.contains({list, name});
    }

    pair_index pair_of(reader_and_writer types) {
        const auto [at, is_added] = known_.try_emplace(types, pairs_.size());
        if (is_added) pairs_.emplace_back().types = types;
        return at->second;
    }

    void depend_on(reader_and_writer types, std::string_view step = {}) {
        ++steps_;
        const auto index = pair_of(types);
        auto& needed = pairs_[index];
        if (!is_describing_) return needed.dependents.push_back(current_);
        if (!needed.has_failed() || needed.is_described) return;
        needed.is_described = true;
        needed.parent = current_;
        needed.step = step;
        pending_.push_back(index);
    }

    void lose_chance(pair_index index) {
        if (--pairs_[index].chances == 0) pending_.push_back(index);
    }

    void spread_failures() {
        while (!pending_.empty()) {
            const auto failed = pending_.back();
            pending_.pop_back();
            for (const auto dependent : pairs_[failed].dependents)
                lose_chance(dependent);
        }
    }

    bool has_enough_reasons() const { return reasons_.size() >= incompatibilities_max; }

    std::string current_path(std::string_view last_step) const {
        std::string path;
        if (!last_step.empty()) path.append("/").append(last_step);
        for (auto at = current_; at != 0; at = pairs_[at].parent) {
            if (path.size() > path_bytes_max) return "..." + path;
            if (!pairs_[at].step.empty()) path.insert(0, pairs_[at].step).insert(0, "/");
        }
        return path.empty() ? "/" : path;
    }

    // In `format`, 0 and 1 are the reader and the writer, 2 and 3 their types, and 4 is `member`.
    void reject(std::string_view type, const char* format, std::string_view member = {}) {
        if (!is_describing_) return lose_chance(current_);
        if (has_enough_reasons()) return;
        const auto& reader = schemas_.reader[pairs_[current_].types.first];
        const auto& writer = schemas_.writer[pairs_[current_].types.second];
        reasons_.push_back(
            {type, current_path(reader.type == kind::record ? member : ""),
             fmt::format(fmt::runtime(format), schemas_.reader_name, schemas_.writer_name,
                         type_text(reader), type_text(writer), member)});
    }

    static std::string type_text(const node& type) {
        std::string text(name_of(type.type));
        if (type.type == kind::fixed) text += fmt::format("({})", type.size);
        if (is_named(type.type)) text.append(" ").append(type.name);
        return text;
    }

    bool names_match(const node& reader, const node& writer) {
        return reader.simple_name() == writer.simple_name() ||
               has_name(&reader.aliases, writer.name);
    }

    void compare() {
        constexpr const auto* unreadable = "{2} in {0} cannot read {3} in {1}";
        const auto types = pairs_[current_].types;
        const auto& reader = schemas_.reader[types.first];
        const auto& writer = schemas_.writer[types.second];
        if (writer.type == kind::union_of) {
            for (const auto branch : writer.children)
                depend_on({types.first, branch});
            return;
        }
        if (reader.type == kind::union_of) return compare_branches(reader, types.second);
        if (!kind_reads(reader.type, writer.type)) return reject("TYPE_MISMATCH", unreadable);
        if (!names_match(reader, writer))
            reject("NAME_MISMATCH", "{2} in {0} has no alias for {3} in {1}");
        if (reader.size != writer.size) reject("FIXED_SIZE_MISMATCH", unreadable);
        for (const auto child : reader.children)
            depend_on({child, writer.children[0]}, reader.type == kind::array ? "items" : "values");
        for (const auto& each : reader.fields)
            compare_field(each, writer);
        if (reader.default_symbol) return;
        for (const auto& symbol : writer.symbols)
            if (!has_name(&reader.symbols, symbol))
                reject("MISSING_ENUM_SYMBOLS",
                       "{2} in {0} lacks the symbol {4} of {1} and has no default", symbol);
    }

    void compare_branches(const node& reader, node_index written) {
        const auto& writer = schemas_.writer[written];
        std::vector<node_index> branches;
        find_types(&reader.children, writer.simple_name(), branches);
        std::int32_t chances = 0;
        for (const auto index : branches) {
            const auto& branch = schemas_.reader[index];
            if (!kind_reads(branch.type, writer.type) || !names_match(branch, writer)) continue;
            depend_on({index, written});
            ++chances;
        }
        if (chances == 0)
            return reject("MISSING_UNION_BRANCH", "the union in {0} has no branch for {3} in {1}");
        if (!is_describing_) pairs_[current_].chances = chances;
    }

    void compare_field(const field& wanted, const node& writer) {
        std::vector<node_index> matches;
        find_types(&writer.fields, wanted.name, matches);
        for (const auto& alias : wanted.aliases)
            find_types(&writer.fields, alias, matches);
        if (matches.size() == 1) return depend_on({wanted.type, matches[0]}, wanted.name);
        if (!matches.empty())
            reject("AMBIGUOUS_ALIAS",
                   "the field '{4}' in {0} and its aliases have several matches in {1}",
                   wanted.name);
        else if (!wanted.default_value)
            reject("READER_FIELD_MISSING_DEFAULT_VALUE",
                   "the field '{4}' in {0} has no default and is missing in {1}", wanted.name);
    }

    const schema_pair& schemas_;
    name_index names_;  // by the address of a node's list, and a name in that list
    std::map<reader_and_writer, pair_index> known_;
    std::vector<type_pair> pairs_;
    std::vector<pair_index> pending_;  // failed pairs to spread, and later to describe
    std::vector<incompatibility> reasons_;
    pair_index current_ = 0;
    std::size_t steps_ = 0;
    bool is_describing_ = false;
};

}  // namespace

std::vector<incompatibility> find_incompatibilities(const schema_pair& schemas) {
    return compatibility_checker(schemas).run();
}

}  // namespace weir::connect::avro
