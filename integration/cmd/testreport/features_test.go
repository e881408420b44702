package main

import (
	"slices"
	"testing"
)

func TestKeepListed(t *testing.T) {
	const p = module + "p"
	quick := func() *results {
		return &results{deferred: []name{{p, "TestA"}, {p, "TestAB"}, {p, "TestC/lab"}}, skipped: []name{{p, "TestD"}}}
	}
	r := quick()
	if err := r.keepListed("# features\n\np  TestA/case TestC # TestAB\n"); err != nil {
		t.Fatal(err)
	}
	if want := []name{{p, "TestA/case"}, {p, "TestC"}}; !slices.Equal(r.deferred, want) || len(r.skipped) > 0 {
		t.Errorf("kept %v and %v, want %v", r.deferred, r.skipped, want)
	}
	for _, list := range []string{"p TestRenamed", "p Test", "q TestA", "p TestC/quick"} {
		if quick().keepListed(list) == nil {
			t.Errorf("%q is accepted, although it names no lab test", list)
		}
	}
}
