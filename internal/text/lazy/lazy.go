// Package lazy compiles a program's own regular expressions when they are first used.
// Every command would otherwise compile them all when it starts.
package lazy

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Regexp returns a compiled expression.
type Regexp func() *regexp.Regexp

// MustCompile is [regexp.MustCompile] for package variables. A test program compiles
// at once, so that an invalid expression fails every test of its package.
func MustCompile(expression string) Regexp {
	r := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
	if len(os.Args) > 0 && strings.HasSuffix(os.Args[0], ".test") {
		r()
	}
	return r
}

// MatchString is [regexp.Regexp.MatchString].
func (r Regexp) MatchString(s string) bool { return r().MatchString(s) }
