package main

import (
	"os"
	"regexp"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// TestGroupExamples tries what people copy from the handbook.
func TestGroupExamples(t *testing.T) {
	page, err := os.ReadFile("../../docs/groups.md")
	if err != nil {
		t.Fatal(err)
	}
	file := regexp.MustCompile("(?s)groups set - <<end\n(.*?)\nend\n").FindSubmatch(page)
	list, err := yamljson.Read[futago.Group](file[1])
	if err != nil || len(list) != 1 {
		t.Fatalf("%d groups, %v", len(list), err)
	}
	if err := list[0].Validate(); err != nil {
		t.Error(err)
	}
}
