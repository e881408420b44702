package lazy

import (
	"os"
	"testing"
)

func panics(f func()) (panicked bool) {
	defer func() { panicked = recover() != nil }()
	f()
	return false
}

func TestMustCompile(t *testing.T) {
	if !panics(func() { MustCompile("(") }) {
		t.Error("a test program accepts an invalid expression")
	}
	program := os.Args[0]
	os.Args[0] = "futago"
	defer func() { os.Args[0] = program }()
	var invalid Regexp
	if panics(func() { invalid = MustCompile("(") }) || !panics(func() { invalid() }) {
		t.Error("a program must compile an expression at its first use")
	}
	if r := MustCompile("^a+$"); !r.MatchString("aa") || r.MatchString("ab") {
		t.Error("the expression matches wrongly")
	}
}
