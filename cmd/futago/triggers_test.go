package main

import (
	"os"
	"regexp"
	"testing"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/resource/yamljson"
)

// TestTriggerExamples tries what people copy from the handbook.
func TestTriggerExamples(t *testing.T) {
	page, err := os.ReadFile("../../docs/guide/triggers.md")
	if err != nil {
		t.Fatal(err)
	}
	calendars, err := calendar.Compile([]futago.Calendar{{Name: "office", TimeZone: "Asia/Tokyo"}})
	if err != nil {
		t.Fatal(err)
	}
	reference, err := os.ReadFile("../../docs/reference/jobs.md")
	if err != nil {
		t.Fatal(err)
	}
	var file []byte
	for _, example := range regexp.MustCompile("(?s)# futago trigger set\n(.*?)```").FindAllSubmatch(page, -1) {
		file = append(append(file, example[1]...), "---\n"...)
	}
	list, err := yamljson.Read[futago.Trigger](file)
	if err != nil || len(list) != 3 {
		t.Fatalf("%d triggers, %v", len(list), err)
	}
	for _, x := range list {
		ready, err := trigger.New(x, calendars)
		if err != nil {
			t.Errorf("%s: %v", x.Name, err)
			continue
		}
		for _, name := range ready.Knows() {
			if !regexp.MustCompile("`"+name+"`").Match(reference) && name != "device" { // the example's own group
				t.Errorf("the reference does not name trigger.%s", name)
			}
		}
	}
}
