// Package mutant is copied into etcd's server. Each function behaves like the code that it replaces, unless the
// environment variable SCHISM_MUTANT holds its id.
package mutant

import (
	"cmp"
	"os"
	"strconv"
)

// Ids start at 1, so a value that is not a number selects no mutant.
var selected, _ = strconv.Atoi(os.Getenv("SCHISM_MUTANT"))

type integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr
}

// On reports whether a mutant is selected.
func On(id int) bool {
	return id == selected
}

// Replace substitutes one value for another.
func Replace[T any](id int, original, mutated T) T {
	if On(id) {
		return mutated
	}
	return original
}

// Zero substitutes the zero value.
func Zero[T any](id int, original T) T {
	var zero T
	return Replace(id, original, zero)
}

// Not negates a condition.
func Not(id int, original bool) bool {
	return Replace(id, original, !original)
}

// Negate changes the sign of a number.
func Negate[T integer](id int, original T) T {
	return Replace(id, original, -original)
}

// Compare applies the original or the mutated comparison.
func Compare[T cmp.Ordered](id int, a T, original, mutated string, b T) bool {
	switch Replace(id, original, mutated) {
	case "<":
		return a < b
	case "<=":
		return a <= b
	case ">":
		return a > b
	case ">=":
		return a >= b
	}
	panic("unknown comparison")
}

// Compute applies the original or the mutated arithmetic operator.
func Compute[T integer](id int, a T, original, mutated string, b T) T {
	switch Replace(id, original, mutated) {
	case "+":
		return a + b
	case "-":
		return a - b
	case "*":
		return a * b
	case "/":
		return a / b
	case "%":
		return a % b
	case "&":
		return a & b
	case "|":
		return a | b
	}
	panic("unknown operator")
}
