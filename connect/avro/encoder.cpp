#include <algorithm>

#include "base/text/utf8.hpp"
#include "base/varint.hpp"
#include "connect/avro/codec.hpp"

namespace weir::connect::avro {
namespace {

constexpr std::string_view mismatch = "the value does not match its schema";
// Enough for a branch and a number or length.
constexpr std::size_t scalar_bytes_max = 16;

bool is_integer_kind(std::uint8_t type) {
    return (type >= WEIR_INT8 && type <= WEIR_INT64) ||
           (type >= WEIR_DATE && type <= WEIR_TIMESTAMP);
}

char* put_long(std::int64_t number, char* out) {
    auto bits = base::to_zigzag(number);
    for (; bits >= 0x80; bits >>= 7U)
        *out++ = static_cast<char>(bits | 0x80U);
    *out++ = static_cast<char>(bits);
    return out;
}

template <class Real>
char* put_real(Real real, char* out) {
    std::memcpy(out, &real, sizeof real);
    return out + sizeof real;
}

// Each function takes the write position and returns the next one, or null after an error. A member
// for the position would have to be reloaded after every byte.
class binary_encoder {
  public:
    binary_encoder(const program& code, std::string& buffer)
        : steps_(code.steps.data()),
          buffer_(buffer),
          end_(buffer.data() + buffer.size()),
          replaces_null_(code.replaces_null) {}

    std::expected<std::string_view, codec_error> run(const data::value& value) {
        const char* const end = write_one(*steps_, value, buffer_.data());
        if (end == nullptr) return std::unexpected(error_);
        return std::string_view(buffer_.data(), static_cast<std::size_t>(end - buffer_.data()));
    }

  private:
    char* fail(std::string_view reason) {
        error_.reason = reason;
        return nullptr;
    }

    char* reserve(std::size_t size, char* out) {
        return static_cast<std::size_t>(end_ - out) >= size ? out : grow(size, out);
    }

    [[gnu::cold, gnu::noinline]] char* grow(std::size_t size, const char* out) {
        const auto used = static_cast<std::size_t>(out - buffer_.data());
        buffer_.resize(std::max(used + size, 2 * buffer_.size()));
        end_ = buffer_.data() + buffer_.size();
        return buffer_.data() + used;
    }

    char* append(std::string_view bytes, char* out) {
        return std::ranges::copy(bytes, reserve(bytes.size(), out)).out;
    }

    // Most readers reject a whole record for one invalid string.
    [[gnu::cold, gnu::noinline]] char* write_repaired(std::string_view text, char* out) {
        const auto valid = base::to_valid_utf8(text);
        return append(valid, put_long(std::ssize(valid), out));
    }

    char* write_null(const step& at, char* out) {
        const bool is_optional = at.null_branch != step::no_branch;
        if ((replaces_null_ || !is_optional) && at.type->initial != nullptr)
            return write_one(at, *at.type->initial, out);
        if (is_optional) return put_long(at.null_branch, out);
        if (at.code == opcode::null) return out;
        return fail("the value is null, but it is required and has no default");
    }

    char* write_binary(const step& at, const data::value& value, char* out) {
        if (value.kind != at.value_kind) return fail(mismatch);
        if (value.kind == WEIR_DECIMAL && value.scale != at.scale)
            return fail("the scale of a decimal differs from the scale in its schema");
        return append(data::text(value),
                      at.code == opcode::bytes ? put_long(value.count, out) : out);
    }

    [[gnu::always_inline]] char* write(const step& at, const data::value& value, char* out) {
        out = reserve(scalar_bytes_max, out);
        if (data::is_null(value)) return write_null(at, out);
        if (at.is_nullable) *out++ = at.null_branch == 0 ? 2 : 0;
        switch (at.code) {
            case opcode::boolean:
                if (value.kind != WEIR_BOOLEAN) return fail(mismatch);
                *out = value.of.integer != 0 ? 1 : 0;
                return out + 1;
            case opcode::integer:
                if (!is_integer_kind(value.kind)) return fail(mismatch);
                if (!at.holds(value.of.integer)) return fail("an integer is out of range");
                return put_long(value.of.integer, out);
            case opcode::float32:
            case opcode::float64:
                if (value.kind != WEIR_FLOAT32 && value.kind != WEIR_FLOAT64) return fail(mismatch);
                if (at.code == opcode::float64) return put_real(value.of.real, out);
                return put_real(static_cast<float>(value.of.real), out);
            case opcode::string:
                if (value.kind != WEIR_STRING && value.kind != WEIR_JSON) return fail(mismatch);
                if (!base::is_utf8(data::text(value)))
                    return write_repaired(data::text(value), out);
                return append(data::text(value), put_long(value.count, out));
            case opcode::bytes:
            case opcode::bare_bytes:
                return write_binary(at, value, out);
            case opcode::record:
            case opcode::blocks:
            case opcode::choice:
                return write_nested(at, value, out);
            default:
                return fail(mismatch);
        }
    }

    // Only the loop over a record's fields has write() inlined.
    [[gnu::noinline]] char* write_one(const step& at, const data::value& value, char* out) {
        return write(at, value, out);
    }

    [[gnu::noinline]] char* write_nested(const step& at, const data::value& value, char* out) {
        if (value.kind != at.value_kind) return fail(mismatch);
        if (value.kind == WEIR_STRUCT && value.count != at.count) return fail(mismatch);
        if (++depth_ > value_depth_max) return fail("the value is nested too deeply");
        out = at.code == opcode::record   ? write_record(at, value, out)
              : at.code == opcode::blocks ? write_blocks(at, value, out)
                                          : write_choice(at, value, out);
        --depth_;
        return out;
    }

    char* write_record(const step& at, const data::value& value, char* out) {
        const std::span children(steps_ + at.first, at.count);
        const auto* const fields = value.of.items;
        for (std::size_t index = 0; index < children.size(); ++index) {
            out = write(children[index], fields[index], out);
            if (out != nullptr) continue;
            if (error_.field.empty()) error_.field = data::view(at.type->fields[index].name);
            break;
        }
        return out;
    }

    char* write_blocks(const step& at, const data::value& value, char* out) {
        const auto items = data::items(value);
        if (!items.empty()) out = put_long(value.count, out);
        for (std::size_t index = 0; index < items.size(); ++index) {
            out = write_one(steps_[at.first + (index & (at.count - 1))], items[index], out);
            if (out == nullptr) return nullptr;
        }
        return put_long(0, reserve(1, out));
    }

    char* write_choice(const step& at, const data::value& value, char* out) {
        auto chosen = step::no_branch;
        for (std::uint32_t index = 0; index < at.count; ++index) {
            if (data::is_null(value.of.items[index])) continue;
            if (chosen != step::no_branch) return fail("several branches of a union are set");
            chosen = index;
        }
        if (chosen == step::no_branch) return write_null(at, out);
        out = put_long(chosen < at.null_branch ? chosen : chosen + 1, out);
        return write_one(steps_[at.first + chosen], value.of.items[chosen], out);
    }

    const step* steps_;
    std::string& buffer_;
    char* end_;
    bool replaces_null_;
    std::size_t depth_ = 0;
    codec_error error_;
};

}  // namespace

std::expected<std::string_view, codec_error> encode(const program& code, const data::value& value,
                                                    std::string& buffer) {
    return binary_encoder(code, buffer).run(value);
}

}  // namespace weir::connect::avro
