package main

import (
	"go/parser"
	"go/token"
	"testing"
)

func TestHiddenStatements(t *testing.T) {
	for statement, want := range map[string]int{
		"if a > 0 {}":                                0,
		"if n := f(); n > 0 {}":                      0,
		"if a.N, err = f(); err != nil {}":           0,
		"if v, ok = f(); !ok {}":                     0,
		"switch err = f(); { case err != nil: }":     0,
		"if f(); a > 0 {}":                           1,
		"if a.Count++; b > 0 {}":                     1,
		"if n += f(); n > 0 {}":                      1,
		"if open[a] = b; !b.Open() {}":               1,
		"if n = f(); n > 0 {}":                       1,
		"if err = f(); n > 0 {}":                     1,
		"if a, err = b, c; err != nil {}":            1,
		"if a {} else if f(); b {}":                  1,
		"switch f(); a {}":                           1,
		"switch f(); a.(type) {}":                    1,
		"if f(); a { go func() { if g(); b {} }() }": 2,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "p.go", "package p; func _() {"+statement+"}", 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(hiddenStatements(file)); got != want {
			t.Errorf("%s: %d hidden statements, want %d", statement, got, want)
		}
	}
}
