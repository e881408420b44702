package compat

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/version"
)

// A surface is an interface that programs use.
type surface int

const (
	cli surface = iota
	rest
)

// A deliberateBreak is a change that stops a program of the last release, because users gain by it.
type deliberateBreak struct {
	surface surface
	// reported is what the comparison says of the change.
	reported []string
	// step is a part of its upgrade step in the changelog.
	step string
}

// deliberateBreaks lists the breaks since the last release.
var deliberateBreaks = []deliberateBreak{
	{rest, []string{"Calendar.time_zone: no longer always returned", "CalendarState.time_zone: no longer always returned"}, "A calendar may now have no `time_zone`"},
	{cli, []string{
		"futago group bar: no longer accepts --why=VALUE",
		"futago groups bar: no longer accepts --why=VALUE",
		"futago lb list: removed",
		"futago maintenance on: no longer accepts --reason=VALUE",
		"futago mib add: removed",
		"futago mibs add: removed",
		"futago repository rules apply: removed",
		"futago settings apply: removed",
		"futago token agent: no longer accepts --valid=VALUE",
		"futago token join: no longer accepts --valid=VALUE",
		"futago tokens agent: no longer accepts --valid=VALUE",
		"futago tokens join: no longer accepts --valid=VALUE",
		"futago trigger plan: no longer accepts --on=VALUE",
		"futago triggers plan: no longer accepts --on=VALUE",
	}, "the spellings that the manual did not show"},
	{rest, []string{"TemplatesAppliedTemplate.outdated: removed", "TemplatesAvailable.update: removed"}, "The API's replies lack `update` and `outdated`"},
	{cli, []string{"futago job continue: removed", "futago jobs continue: removed", "futago session resume: removed", "futago sessions resume: removed"}, "Replace `job continue` and `session resume`"},
}

// wantOnlyDeliberate requires that the breaks that were found are exactly those that are listed.
func wantOnlyDeliberate(t *testing.T, of surface, found []string) {
	t.Helper()
	var listed []string
	for _, b := range deliberateBreaks {
		if b.surface == of {
			listed = append(listed, b.reported...)
		}
	}
	wantCompatible(t, without(found, listed))
	if stale := without(listed, found); len(stale) > 0 {
		t.Errorf("listed as breaks, but compatible: %q", stale)
	}
}

// requiredActions returns the section "Action required" of a release in a changelog.
func requiredActions(changelog, number string) string {
	_, section, _ := strings.Cut(changelog, "\n## "+number+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	_, actions, _ := strings.Cut(section, "\n### Action required\n")
	actions, _, _ = strings.Cut(actions, "\n### ")
	return actions
}

// withoutStep returns the breaks that have no upgrade step among the actions.
func withoutStep(breaks []deliberateBreak, actions string) []deliberateBreak {
	return slices.DeleteFunc(slices.Clone(breaks), func(b deliberateBreak) bool {
		return b.step != "" && strings.Contains(actions, b.step)
	})
}

func TestBreaksHaveUpgradeSteps(t *testing.T) {
	actions := requiredActions(read(t, "../../../CHANGELOG.md"), version.Number)
	if actions == "" {
		t.Fatalf("the changelog has no section \"Action required\" for %s", version.Number)
	}
	for _, b := range withoutStep(deliberateBreaks, actions) {
		t.Errorf("the changelog lacks the step %q for %q", b.step, b.reported)
	}
}

func TestOnlyAnActionOfThisReleaseIsAStep(t *testing.T) {
	const changelog = "\n## 2\n\n### Action required\n- now\n### Changed\n- changed\n## 1\n\n### Action required\n- earlier\n"
	for step, want := range map[string]int{"now": 0, "changed": 1, "earlier": 1, "": 1} {
		if got := withoutStep([]deliberateBreak{{step: step}}, requiredActions(changelog, "2")); len(got) != want {
			t.Errorf("%q: %d breaks lack a step, want %d", step, len(got), want)
		}
	}
}
