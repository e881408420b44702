package storedsite

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Changes matches the places in replies that may differ from what a release showed.
// A place is a request, followed by the path to a field. list[STATE] is each item in that state.
type Changes struct{ places *regexp.Regexp }

// ofThePresent are the places that describe the present, and not what is stored.
var ofThePresent = []string{
	// An alert's wording follows the release.
	`alerts(/\d+|\?name=.*)\.(message|fact|hold|withheld|protections|scopes)`,
	// The checks run again. Alerts of rules and jobs are compared whole, in the lists by name.
	`alerts/\d+\.(priority|labels\.severity|count|exceeded|answered|outcomes|notified)`,
	// No service runs the groups, and each leader renews their grants.
	`groups(/\w+|\[\])\.(on|need|need_fact|problem|problem_fact|state\.(step|grant|since|why|why_fact))`,
	`agents\[\]\.(version|since|started_at|clock_offset)`,
	`work\[\]\.(obstacle|due)`,
	// These follow the date: a trigger's limit ends, and it then starts the files that wait.
	`calendars\[\]\.(operates|changes_at)`,
	`alerts(/\d+|\?name=.*)\.(changed_at|expires_at)`,
	`triggers\[\]\.(left_out|waiting|session)`,
	`work\[waiting\]`,
	// The upgrade writes the fields that keep a unit's course.
	`jobs(/\w+|\[\])\.revision`,
}

// ofARestore are the places that a restore changes, because it cannot know what has happened since the backup.
var ofARestore = []string{
	// No agent polls the restored manager.
	`agents\[\]\.(connected|platform|address|addresses|host_names|serves|capabilities)`,
	// Open sessions are held, so they wait for nothing else.
	`sessions/\w+\.whole\.jobs\[\]\.waits`,
	`alerts\?name=job-waiting`,
	// Groups are stopped, and unfinished work is in doubt.
	`groups(/\w+|\[\])\.state`,
	`work\[\]\.(state|jobs\[\]\.(state|blocker|nodes\[\]\.state))`,
}

// followsTemplate reports whether a number has changed as the upgrade of shipped templates changes it.
func followsTemplate(at, then, now string) bool {
	before, _ := strconv.Atoi(then)
	after, _ := strconv.Atoi(now)
	switch at {
	case "monitors[].from.version":
		return after > before
	case "monitors[].thresholds.certificate_days.warning":
		return before == 14 && after == 21
	}
	return false
}

// What may change when a site is started, and when its backup is restored.
var (
	Started  = anyOf(ofThePresent)
	Restored = anyOf(slices.Concat(ofThePresent, ofARestore))
)

func anyOf(places []string) Changes {
	return Changes{regexp.MustCompile(`^(` + strings.Join(places, "|") + `)$`)}
}

// Compare reports each other value in a release's reply that today's reply lacks.
// Today's may have further fields and items.
func (c Changes) Compare(request string, then, now json.RawMessage) error {
	var before, after any // JSON of any shape
	if err := errors.Join(json.Unmarshal(then, &before), json.Unmarshal(now, &after)); err != nil {
		return err
	}
	return errors.Join(c.missing(strings.TrimPrefix(request, "/api/v1/"), before, after)...)
}

func (c Changes) missing(at string, then, now any) (lacks []error) {
	if then == nil || then == "" || c.places.MatchString(at) {
		return nil
	}
	switch then := then.(type) {
	case map[string]any:
		fields, _ := now.(map[string]any)
		for name, value := range then {
			lacks = append(lacks, c.missing(at+"."+name, value, fields[name])...)
		}
	case []any:
		items, _ := now.([]any)
		for _, item := range then {
			fields, _ := item.(map[string]any)
			if !c.places.MatchString(fmt.Sprintf("%s[%v]", at, fields["state"])) {
				lacks = append(lacks, c.missingFromList(at+"[]", item, items)...)
			}
		}
	default:
		if then != now && !followsTemplate(at, fmt.Sprint(then), fmt.Sprint(now)) {
			lacks = append(lacks, fmt.Errorf("%s was %.200v, and is %.200v", at, then, now))
		}
	}
	return lacks
}

// missingFromList compares an item with the one in a list that resembles it most.
func (c Changes) missingFromList(at string, item any, list []any) []error {
	if len(list) == 0 {
		return c.missing(at, item, nil)
	}
	var candidates [][]error
	for _, other := range list {
		lacks := c.missing(at, item, other)
		if len(lacks) == 0 {
			return nil
		}
		candidates = append(candidates, lacks)
	}
	return slices.MinFunc(candidates, func(a, b []error) int { return len(a) - len(b) })
}
