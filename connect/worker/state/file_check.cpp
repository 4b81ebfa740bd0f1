#include "connect/worker/state/file_check.hpp"

#include <cstring>
#include <vector>

namespace weir::connect::state {
namespace {

// These mirror MDB_page, MDB_node, MDB_db and MDB_meta.
struct page_head {
    std::uint64_t number;
    std::uint16_t unused, flags;
    std::uint16_t lower, upper;  // bounds of the free space; of an overflow page, the page count
};
struct node_head {
    std::uint32_t size;  // of the value; in a branch, with `flags`, the child's number
    std::uint16_t flags, key_size;
};
struct tree_head {
    std::uint32_t page_bytes;
    std::uint16_t flags, depth;
    std::uint64_t branch_pages, leaf_pages, overflow_pages, entries, root;
};
struct meta_page {
    page_head head;
    std::uint32_t magic, version;
    std::uint64_t address, map_bytes;
    tree_head free_list, cells;
    std::uint64_t last_page, transaction;
};

constexpr std::uint16_t branch_flag = 1, leaf_flag = 2, overflow_flag = 4, meta_flag = 8;
constexpr std::uint16_t big_value_flag = 1;
constexpr std::uint16_t free_list_flags = 0x4008;  // MDB_NOSUBDIR and MDB_INTEGERKEY
constexpr int depth_max = 32;
// Pages that one transaction allocates and frees again may lie beyond the end of the file.
constexpr std::uint64_t unwritten_pages_max = 1U << 17;
constexpr std::uint32_t stored_bytes_max = 64U << 20;

// All zeros if the bytes end too early.
template <class T>
T native_at(std::string_view bytes, std::size_t position) {
    T out{};
    if (position + sizeof out <= bytes.size()) std::memcpy(&out, &bytes[position], sizeof out);
    return out;
}

struct page_node {
    node_head head;
    std::string_view key;
    std::string_view value;

    std::uint64_t child() const { return std::uint64_t{head.flags} << 32 | head.size; }
};

// Empty unless the nodes fill the used part of the page exactly.
std::vector<page_node> nodes_of(std::string_view page) {
    const auto head = native_at<page_head>(page, 0);
    if (head.lower > head.upper || head.upper > page.size() || head.lower % 2 != 0) return {};
    std::vector<page_node> nodes;
    nodes.reserve(head.lower / 2);
    std::size_t used = 0;
    for (auto index = sizeof head; index < head.lower; index += 2) {
        const auto at = native_at<std::uint16_t>(page, index);
        const auto node = native_at<node_head>(page, at);
        std::size_t value_size = node.flags == big_value_flag ? 8 : node.size;
        if (head.flags == branch_flag) value_size = 0;
        const auto size = sizeof node + node.key_size + value_size;
        if (at < head.upper || at % 2 != 0 || at + size > page.size()) return {};
        used += size + size % 2;
        nodes.push_back({node, page.substr(at + sizeof node, node.key_size),
                         page.substr(at + size - value_size, value_size)});
    }
    if (used != page.size() - head.upper) return {};
    return nodes;
}

class page_walk {
  public:
    explicit page_walk(const file_access& file) : file_(file) {}

    std::optional<file_seal> run() {
        if (!read_meta()) return std::nullopt;
        is_claimed_.resize(meta_.last_page + 1);
        if (!check_tree(meta_.cells)) return std::nullopt;
        is_in_free_list_ = true;
        if (!check_tree(meta_.free_list)) return std::nullopt;
        return seal_ && seal_->digest == digest_ ? seal_ : std::nullopt;
    }

  private:
    // LMDB reads both meta pages and uses the later one.
    bool read_meta() {
        std::string page(sizeof meta_, '\0');
        for (std::uint64_t number = 0; number < 2; ++number) {
            if (!file_.read(number * file_.page_bytes, page)) return false;
            const auto meta = native_at<meta_page>(page, 0);
            if (meta.head.flags != meta_flag || meta.magic != 0xbeefc0de) return false;
            if (meta.version != 1 || meta.address != 0) return false;
            if (meta.free_list.page_bytes != file_.page_bytes) return false;
            if (meta.transaction % 2 != number || meta.transaction > INT64_MAX) return false;
            if (meta.transaction >= meta_.transaction) meta_ = meta;
        }
        if (meta_.free_list.flags != free_list_flags || meta_.cells.flags != 0) return false;
        return meta_.last_page < file_.size / file_.page_bytes + unwritten_pages_max;
    }

    bool check_tree(const tree_head& tree) {
        previous_key_.clear();
        branch_pages_ = 0;
        if (tree.root == UINT64_MAX) return tree.depth == 0;
        if (tree.depth == 0 || tree.depth > depth_max) return false;
        return check_page(tree.root, tree.depth) && branch_pages_ == tree.branch_pages;
    }

    // A page has one use. This also ends cycles.
    bool claim(std::uint64_t number) {
        if (number < 2 || number > meta_.last_page || is_claimed_[number]) return false;
        is_claimed_[number] = true;
        return true;
    }

    bool load(std::uint64_t number, std::uint16_t flags, std::string& page) {
        if (!claim(number) || !file_.read(number * file_.page_bytes, page)) return false;
        const auto head = native_at<page_head>(page, 0);
        return head.number == number && head.flags == flags;
    }

    bool check_page(std::uint64_t number, int height) {
        std::string page(file_.page_bytes, '\0');
        const bool is_branch = height > 1;
        if (!load(number, is_branch ? branch_flag : leaf_flag, page)) return false;
        const auto nodes = nodes_of(page);
        if (is_branch) {
            ++branch_pages_;
            for (const auto& node : nodes)
                file_.prefetch(node.child() * file_.page_bytes, file_.page_bytes);
        }
        for (const auto& node : nodes) {
            const bool has_key = !is_branch || &node != nodes.data();
            if (has_key && !check_order(node.key, is_branch)) return false;
            if (!(is_branch ? check_page(node.child(), height - 1) : check_leaf(node)))
                return false;
        }
        return !nodes.empty();
    }

    // Keys ascend, but the first key of a subtree may equal its separator.
    bool check_order(std::string_view key, bool is_separator) {
        std::string number;
        if (is_in_free_list_) {
            const auto transaction = native_at<std::uint64_t>(key, 0);
            if (key.size() != 8 || transaction == 0 || transaction > meta_.transaction)
                return false;
            append_field(number, transaction, 8);
            key = number;
        }
        const bool is_ordered = follows_separator_ ? key >= previous_key_ : key > previous_key_;
        previous_key_ = key;
        follows_separator_ = is_separator;
        return is_ordered;
    }

    bool check_leaf(const page_node& node) {
        if (node.head.flags == 0) return check_value(node, node.value);
        if (node.head.flags != big_value_flag || node.head.size > stored_bytes_max) return false;
        const auto first = native_at<std::uint64_t>(node.value, 0);
        std::string pages(sizeof(page_head) + node.head.size, '\0');
        if (!load(first, overflow_flag, pages)) return false;
        const auto count = native_at<std::uint32_t>(pages, offsetof(page_head, lower));
        if (count * file_.page_bytes < pages.size()) return false;
        for (std::uint32_t index = 1; index < count; ++index) {
            if (!claim(first + index)) return false;
        }
        return check_value(node, std::string_view(pages).substr(sizeof(page_head)));
    }

    bool check_value(const page_node& node, std::string_view value) {
        if (is_in_free_list_) return check_free_pages(value);
        if (node.key == seal_key) {
            seal_ = read_seal(value);
        } else {
            digest_ += cell_hash(node.key, value);
        }
        return true;
    }

    // A count, then descending page numbers.
    bool check_free_pages(std::string_view list) {
        const auto count = native_at<std::uint64_t>(list, 0);
        if (count >= list.size() / 8) return false;
        std::uint64_t previous = UINT64_MAX;
        for (std::uint64_t index = 1; index <= count; ++index) {
            const auto number = native_at<std::uint64_t>(list, index * 8);
            if (number >= previous || !claim(number)) return false;
            previous = number;
        }
        return true;
    }

    const file_access& file_;
    meta_page meta_{};
    std::vector<bool> is_claimed_;
    bool is_in_free_list_ = false;
    bool follows_separator_ = false;
    std::string previous_key_;
    std::uint64_t branch_pages_ = 0;
    std::uint64_t digest_ = 0;
    std::optional<file_seal> seal_;
};

}  // namespace

std::optional<file_seal> check_file(const file_access& file) {
    return page_walk(file).run();
}

}  // namespace weir::connect::state
