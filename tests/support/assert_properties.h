/* Assertions about sets of properties. A failure names the first property in which two sets differ. */
#ifndef CRASHQ_TESTS_ASSERT_PROPERTIES_H
#define CRASHQ_TESTS_ASSERT_PROPERTIES_H

#include "models/oracle/properties.h"

static inline const char *first_name_among(struct property_set set)
{
    return properties_any(set) ? property_name(properties_first(set)) : "";
}

static inline const char *first_difference(struct property_set set, struct property_set other)
{
    return first_name_among(properties_without(properties_or(set, other), properties_and(set, other)));
}

#define assert_properties(set, expected) assert_string_equal(first_difference(set, expected), "")
#define assert_no_properties(set) assert_string_equal(first_name_among(set), "")

#endif
