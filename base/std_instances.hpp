// Declares instances of standard templates that most units use, so that std_instances.cpp compiles
// them once. Only the precompiled headers include this file.
#pragma once

#include <charconv>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#ifndef WEIR_INSTANCE
#define WEIR_INSTANCE extern template
#endif

// The lists name private members, which differ between releases of libstdc++.
#if _GLIBCXX_RELEASE == 12
// For functions that allocate or copy, where inlining gains little. Other units skip their bodies.
#define WEIR_CALLED_INSTANCE WEIR_INSTANCE __attribute__((noinline))
#define WEIR_CALLED_MEMBER extern template __attribute__((noinline))

namespace std {

WEIR_CALLED_INSTANCE string operator+(const string&, const string&);
WEIR_CALLED_INSTANCE string operator+(const string&, string&&);
WEIR_CALLED_INSTANCE string operator+(const string&, const char*);
WEIR_CALLED_INSTANCE string operator+(const string&, char);
WEIR_CALLED_INSTANCE string operator+(string&&, const string&);
WEIR_CALLED_INSTANCE string operator+(string&&, string&&);
WEIR_CALLED_INSTANCE string operator+(string&&, const char*);
WEIR_CALLED_INSTANCE string operator+(string&&, char);
WEIR_CALLED_INSTANCE string operator+(const char*, const string&);
WEIR_CALLED_INSTANCE string operator+(const char*, string&&);
WEIR_CALLED_INSTANCE void vector<string>::_M_realloc_insert(iterator, const string&);
WEIR_CALLED_INSTANCE void vector<string>::_M_realloc_insert(iterator, string&&);
WEIR_CALLED_INSTANCE void vector<string>::_M_realloc_insert(iterator, string_view&&);
WEIR_CALLED_INSTANCE void vector<string>::_M_realloc_insert(iterator, const string_view&);
WEIR_CALLED_INSTANCE void vector<string_view>::_M_realloc_insert(iterator, string_view&&);
WEIR_CALLED_INSTANCE void vector<string_view>::_M_realloc_insert(iterator, const string_view&);
WEIR_CALLED_INSTANCE string* __do_uninit_copy(const string*, const string*, string*);

// The same for members that the instances of whole classes below define.
WEIR_CALLED_MEMBER string& string::_M_replace(size_t, size_t, const char*, size_t);
WEIR_CALLED_MEMBER void string::_M_mutate(size_t, size_t, const char*, size_t);
WEIR_CALLED_MEMBER void string::_M_assign(const string&);
WEIR_CALLED_MEMBER char* string::_M_create(size_t&, size_t);
WEIR_CALLED_MEMBER vector<string>::vector(const vector<string>&);

// Optimized units may still inline these.
WEIR_INSTANCE string::basic_string(const char*, const allocator<char>&);
WEIR_INSTANCE void string::_M_construct(char*, char*, forward_iterator_tag);
WEIR_INSTANCE void string::_M_construct(const char*, const char*, forward_iterator_tag);
WEIR_INSTANCE class basic_string<char>;
WEIR_INSTANCE class basic_string_view<char>;
WEIR_INSTANCE class vector<string>;
WEIR_INSTANCE class vector<string_view>;
WEIR_INSTANCE class vector<pair<string, string>>;
WEIR_INSTANCE struct _Vector_base<string, allocator<string>>;
WEIR_INSTANCE class _Rb_tree<string, string, _Identity<string>, less<string>>;
WEIR_INSTANCE class _Rb_tree<string, pair<const string, string>,
                             _Select1st<pair<const string, string>>, less<string>>;
WEIR_INSTANCE class _Rb_tree<string, string, _Identity<string>, less<>>;
WEIR_INSTANCE class _Rb_tree<int, int, _Identity<int>, less<int>>;
WEIR_INSTANCE struct _Vector_base<string_view, allocator<string_view>>;
WEIR_INSTANCE string::basic_string(const string_view&, const allocator<char>&);
WEIR_INSTANCE string& vector<string>::emplace_back(string&&);
WEIR_INSTANCE string& vector<string>::emplace_back(string_view&&);

namespace __detail {
WEIR_INSTANCE bool __from_chars_pow2_base<false>(const char*&, const char*, unsigned&, int);
WEIR_INSTANCE bool __from_chars_alnum<false>(const char*&, const char*, unsigned&, int);
WEIR_INSTANCE bool __from_chars_pow2_base<true>(const char*&, const char*, unsigned&, int);
WEIR_INSTANCE bool __from_chars_alnum<true>(const char*&, const char*, unsigned&, int);
WEIR_INSTANCE void __to_chars_10_impl(char*, unsigned, unsigned) noexcept;
WEIR_INSTANCE bool __from_chars_pow2_base<false>(const char*&, const char*, unsigned long&, int);
WEIR_INSTANCE bool __from_chars_alnum<false>(const char*&, const char*, unsigned long&, int);
WEIR_INSTANCE bool __from_chars_pow2_base<true>(const char*&, const char*, unsigned long&, int);
WEIR_INSTANCE bool __from_chars_alnum<true>(const char*&, const char*, unsigned long&, int);
WEIR_INSTANCE void __to_chars_10_impl(char*, unsigned, unsigned long) noexcept;
}  // namespace __detail

}  // namespace std

#undef WEIR_CALLED_MEMBER
#undef WEIR_CALLED_INSTANCE
#elif _GLIBCXX_RELEASE == 16
#include <format>

namespace std {

WEIR_INSTANCE class basic_string<char>;
WEIR_INSTANCE class basic_string_view<char>;
WEIR_INSTANCE class vector<byte>;
WEIR_INSTANCE class vector<char>;
WEIR_INSTANCE class vector<string>;
WEIR_INSTANCE class vector<string_view>;
WEIR_INSTANCE struct _Vector_base<byte, allocator<byte>>;
WEIR_INSTANCE struct _Vector_base<string, allocator<string>>;
WEIR_INSTANCE string::basic_string(const char*, const allocator<char>&);
WEIR_INSTANCE void string::_M_construct(const char*, const char*, forward_iterator_tag);
WEIR_INSTANCE void __detail::__to_chars_10_impl(char*, unsigned, unsigned) noexcept;
WEIR_INSTANCE void __detail::__to_chars_10_impl(char*, unsigned, unsigned long) noexcept;

// <chrono> makes every unit instantiate all of std::format, which Weir does not use. libstdc++
// exports these two instances, but declares them only for C++20.
namespace __format {
extern template _Sink_iter<char> __do_vformat_to<char, 1>(_Sink_iter<char>, string_view,
                                                          format_context&);
extern template _Sink_iter<wchar_t> __do_vformat_to<wchar_t, 1>(_Sink_iter<wchar_t>, wstring_view,
                                                                wformat_context&);
}  // namespace __format

}  // namespace std
#endif

#undef WEIR_INSTANCE
