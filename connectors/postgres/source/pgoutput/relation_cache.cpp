#include "connectors/postgres/source/pgoutput/relation_cache.hpp"

#include <algorithm>
#include <utility>

#include "connectors/postgres/database/catalogue.hpp"

namespace weir::connectors::postgres::pgoutput {
namespace {

using places = std::vector<std::uint16_t>;  // of columns of the message

// A message may be older than the catalogue: its columns by name, and those that were renamed since
// by where they stand among the others.
class known_columns {
  public:
    known_columns(const relation_message& said, const relation* live)
        : said_(said.columns), live_(live), of_said_(said.columns.size()) {
        if (live_ == nullptr) return;
        for (std::size_t at = 0; at < said_.size(); ++at) {
            const auto found = std::ranges::find(live_->columns, said_[at].name, &column::name);
            if (found != live_->columns.end()) of_said_[at] = &*found;
        }
        match_renamed();
    }

    // Null: it is not there any more.
    const column* of(std::size_t said) const { return of_said_[said]; }

    // By the catalogue's names; none where one of them is not in the message.
    places find(std::span<const std::string> names) const {
        places out;
        for (const auto& name : names) {
            std::size_t at = 0;
            while (at < said_.size() && name_now(at) != name)
                ++at;
            if (at == said_.size()) return {};
            out.push_back(static_cast<std::uint16_t>(at));
        }
        return out;
    }

  private:
    std::string_view name_now(std::size_t said) const {
        return of_said_[said] == nullptr ? said_[said].name : of_said_[said]->name;
    }

    // Between two columns that kept their names there are as many as before, of the same types;
    // behind the last one more may have come.
    void match_renamed() {
        const auto* next = live_->columns.data();
        const auto* const end = next + live_->columns.size();
        for (std::size_t at = 0; at < said_.size(); ++at) {
            if (of_said_[at] != nullptr) {
                next = of_said_[at] + 1;
                continue;
            }
            auto last = at;
            while (last < said_.size() && of_said_[last] == nullptr)
                ++last;
            const bool is_end = last == said_.size();
            const auto* const until = is_end ? end : of_said_[last];
            const auto count = static_cast<std::ptrdiff_t>(last - at);
            const bool fits = is_end ? until - next >= count : until - next == count;
            for (auto each = at; fits && each < last; ++each) {
                const auto* const now = next + (each - at);
                if (now->type == said_[each].type) of_said_[each] = now;
            }
            at = last - 1;
        }
    }

    std::span<const relation_column> said_;
    const relation* live_;
    std::vector<const column*> of_said_;
};

places marked_in(const relation_message& said) {
    places out;
    for (std::size_t at = 0; at < said.columns.size(); ++at) {
        if (said.columns[at].in_identity) out.push_back(static_cast<std::uint16_t>(at));
    }
    return out;
}

bool are_the_same(places one, const places& other) {
    std::ranges::sort(one);
    auto sorted = other;
    std::ranges::sort(sorted);
    return one == sorted;
}

// That of the version before; none where one of its columns is gone.
places key_of(const relation& before, const relation& now) {
    places out;
    for (const auto each : before.key) {
        const auto found = std::ranges::find(now.columns, before.columns[each].name, &column::name);
        if (found == now.columns.end()) return {};
        out.push_back(static_cast<std::uint16_t>(found - now.columns.begin()));
    }
    return out;
}

// The key of these columns, in the order of their index.
places in_order(places marked, const places& index, const places& before) {
    if (are_the_same(marked, index)) return index;
    if (are_the_same(marked, before)) return before;
    return marked;
}

// Whether `key` is only what remains of a unique index without its generated columns.
bool is_published_part(const places& key, const known_columns& columns,
                       const catalogue_view& live) {
    if (live.unique_indexes == nullptr) return false;
    const auto is_generated = [&](const std::string& name) {
        return std::ranges::count(live.generated, name) > 0;
    };
    bool is_part = false;
    for (auto [index, names] : *live.unique_indexes) {
        const bool has_generated = std::erase_if(names, is_generated) > 0;
        if (!are_the_same(key, columns.find(names))) continue;
        if (!has_generated) return false;
        is_part = true;
    }
    return is_part;
}

void choose_key(relation& into, const relation_message& said, const known_columns& columns,
                const catalogue_view& live, const relation* before) {
    const auto primary = columns.find(live.primary_key);
    const bool keeps_key = live.keeps_dropped_key || !live.primary_key.empty();
    auto earlier = before != nullptr && keeps_key ? key_of(*before, into) : places();
    if (is_published_part(earlier, columns, live)) earlier.clear();
    const bool was_told =
        before != nullptr && std::ranges::any_of(before->columns, &column::in_key);
    if (into.identity == replica_identity::by_default) {
        into.key = in_order(marked_in(said), primary, earlier);
    } else if (!primary.empty()) {
        into.key = primary;
    } else if (was_told && !earlier.empty()) {
        into.key = earlier;
    } else if (into.identity == replica_identity::index) {
        into.key = in_order(marked_in(said), columns.find(live.identity_key), earlier);
    }
    for (const auto each : into.key)
        into.columns[each].in_key = true;
    if (into.key.empty()) into.key = columns.find(live.unique_key);
    if (into.key.empty()) into.key = earlier;
}

relation relation_from(const relation_message& said, const known_columns& columns,
                       bool keeps_constraints) {
    relation out;
    out.id = said.id;
    out.schema = said.schema;
    out.table = said.table;
    out.identity = static_cast<replica_identity>(said.identity);
    out.columns.reserve(said.columns.size());
    for (std::size_t at = 0; at < said.columns.size(); ++at) {
        const auto& each = said.columns[at];
        auto& made = out.columns.emplace_back();
        made.name = each.name;
        made.type = each.type;
        made.modifier = each.modifier;
        made.in_identity = each.in_identity;
        const auto* const known = columns.of(at);
        if (known == nullptr) continue;
        made.number = known->number;
        made.aliases = known->aliases;
        if (known->type == each.type) made.collation = known->collation;
        if (known->type != each.type && !keeps_constraints) continue;
        made.not_null = known->not_null;
        made.initial = known->initial;
    }
    return out;
}

bool is_same(const column& one, const column& other) {
    return one.name == other.name && one.type == other.type && one.modifier == other.modifier &&
           one.in_key == other.in_key && one.in_identity == other.in_identity &&
           one.not_null == other.not_null && one.initial == other.initial &&
           one.collation == other.collation && one.aliases == other.aliases;
}

bool is_same(const relation& one, const relation& other) {
    return one.schema == other.schema && one.table == other.table &&
           one.identity == other.identity && one.key == other.key &&
           std::ranges::equal(one.columns, other.columns,
                              [](const auto& a, const auto& b) { return is_same(a, b); });
}

}  // namespace

const relation& relation_cache::update(const relation_message& said, const catalogue_view& live) {
    last_ = nullptr;
    const auto found = latest_.find(said.id);
    const auto* before = found == latest_.end() ? nullptr : found->second;
    const known_columns columns(said, live.table);
    auto made = relation_from(said, columns, live.keeps_constraints);
    choose_key(made, said, columns, live, before);
    if (live.add_aliases) live.add_aliases(made);
    if (before != nullptr && is_same(*before, made)) {
        current_[said.id] = before;
        return *before;
    }
    made.version = relation_version(made);
    versions_.push_back(std::make_unique<const relation>(std::move(made)));
    const auto* kept = versions_.back().get();
    current_[said.id] = kept;
    latest_[said.id] = kept;
    return *kept;
}

void relation_cache::forget() {
    current_.clear();
    last_ = nullptr;
}

}  // namespace weir::connectors::postgres::pgoutput
