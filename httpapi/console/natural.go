package console

import (
	"cmp"
	"slices"
	"strings"
)

// compareNames orders texts with their numbers by value, so that sw2 precedes sw10.
func compareNames(a, b string) int {
	for x, y := a, b; x != "" && y != ""; {
		i, j := leadingDigits(x), leadingDigits(y)
		if i == 0 || j == 0 {
			if x[0] != y[0] {
				return cmp.Compare(x[0], y[0])
			}
			i, j = 1, 1
		} else {
			m, n := strings.TrimLeft(x[:i], "0"), strings.TrimLeft(y[:j], "0")
			if order := cmp.Or(len(m)-len(n), strings.Compare(m, n)); order != 0 {
				return order
			}
		}
		x, y = x[i:], y[j:]
		if (x == "") != (y == "") {
			return len(x) - len(y)
		}
	}
	return strings.Compare(a, b)
}

func leadingDigits(text string) (n int) {
	for n < len(text) && text[n] >= '0' && text[n] <= '9' {
		n++
	}
	return n
}

// byName returns a copy of a list in the order of [compareNames].
func byName[T any, S ~string](list []T, name func(T) S) []T {
	return slices.SortedStableFunc(slices.Values(list), func(a, b T) int { return compareNames(string(name(a)), string(name(b))) })
}
