#include "base/tls/certificate.hpp"

#include <arpa/inet.h>
#include <openssl/x509v3.h>

#include <array>
#include <ctime>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/time/time_text.hpp"
#include "base/tls/openssl.hpp"

namespace weir::base::tls {
namespace {

// RFC 2253, section 2.3. Java prints all other attributes, even the e-mail address, as numbers.
bool has_keyword(int attribute) {
    for (const int each :
         {NID_commonName, NID_countryName, NID_localityName, NID_stateOrProvinceName,
          NID_organizationName, NID_organizationalUnitName, NID_streetAddress, NID_domainComponent,
          NID_userId}) {
        if (each == attribute) return true;
    }
    return false;
}

void append_escaped(std::string& out, std::string_view value) {
    constexpr std::string_view special = ",=+<>#;\"\\";
    const auto first = value.find_first_not_of(" \r");
    const auto last = value.find_last_not_of(" \r");
    for (std::size_t at = 0; at < value.size(); ++at) {
        if (value[at] == '\0') {
            out += "\\00";
            continue;
        }
        if (at < first || at > last || special.contains(value[at])) out += '\\';
        out += value[at];
    }
}

void append_attribute(std::string& out, const X509_NAME_ENTRY* entry) {
    const auto* type = X509_NAME_ENTRY_get_object(entry);
    const auto* value = X509_NAME_ENTRY_get_data(entry);
    unsigned char* data = nullptr;
    int size = -1;
    if (const int attribute = OBJ_obj2nid(type); has_keyword(attribute)) {
        out += upper(OBJ_nid2sn(attribute));
        size = ASN1_STRING_to_UTF8(&data, value);
    } else {
        std::array<char, 256> number{};
        OBJ_obj2txt(number.data(), number.size(), type, 1);
        out += number.data();
    }
    out += '=';
    if (size >= 0) {
        append_escaped(out, text_of(data, size));
    } else {
        size = i2d_ASN1_PRINTABLE(value, &data);
        out.append("#").append(to_hex(text_of(data, size)));
    }
    OPENSSL_free(data);
}

// The parts are reversed, but the attributes within one part keep their order.
std::string name_text(const X509_NAME* name) {
    const auto part_of = [name](int index) {
        return X509_NAME_ENTRY_set(X509_NAME_get_entry(name, index));
    };
    std::string out;
    for (int end = X509_NAME_entry_count(name); end > 0;) {
        int begin = end - 1;
        while (begin > 0 && part_of(begin - 1) == part_of(begin))
            --begin;
        for (int index = begin; index < end; ++index) {
            if (!out.empty()) out += index == begin ? ',' : '+';
            append_attribute(out, X509_NAME_get_entry(name, index));
        }
        end = begin;
    }
    return out;
}

std::vector<std::string> alternative_names(const X509* certificate) {
    const owned<GENERAL_NAMES, GENERAL_NAMES_free> all(static_cast<GENERAL_NAMES*>(
        X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
    std::vector<std::string> names;
    for (int index = 0; index < sk_GENERAL_NAME_num(all.get()); ++index) {
        int type = 0;
        const auto* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(all.get(), index), &type);
        if (type != GEN_DNS && type != GEN_IPADD) continue;
        auto name = text_of(static_cast<const ASN1_STRING*>(value));
        std::array<char, INET6_ADDRSTRLEN> address{};
        if (type == GEN_IPADD) {
            if (name.size() != sizeof(in_addr) && name.size() != sizeof(in6_addr)) continue;
            const int family = name.size() == sizeof(in_addr) ? AF_INET : AF_INET6;
            name = ::inet_ntop(family, name.data(), address.data(), address.size());
        }
        names.emplace_back(name);
    }
    return names;
}

std::int64_t timestamp_ms(const ASN1_TIME* time) {
    std::tm parts{};
    return ASN1_TIME_to_tm(time, &parts) == 1 ? std::int64_t{::timegm(&parts)} * 1000 : 0;
}

}  // namespace

std::string certificate_info::names_text() const {
    return names.empty() ? subject : join(names, ", ");
}

std::string certificate_info::validity_text(std::int64_t now_ms) const {
    const bool has_expired = now_ms >= expires_ms;
    const bool is_early = !has_expired && now_ms < valid_from_ms;
    std::string out = has_expired ? "expired on " : "expires on ";
    if (is_early) out = "is not valid before ";
    append_strftime(out, "%F %H:%M:%S UTC", is_early ? valid_from_ms : expires_ms);
    return out;
}

certificate_info describe(const X509* certificate) {
    if (certificate == nullptr) return {};
    return {.subject = name_text(X509_get_subject_name(certificate)),
            .issuer = name_text(X509_get_issuer_name(certificate)),
            .serial = to_hex(text_of(X509_get0_serialNumber(certificate))),
            .names = alternative_names(certificate),
            .valid_from_ms = timestamp_ms(X509_get0_notBefore(certificate)),
            .expires_ms = timestamp_ms(X509_get0_notAfter(certificate))};
}

}  // namespace weir::base::tls
