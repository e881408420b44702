package storedsite

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Compare reports each value in a release's reply that today's reply lacks. Today's may have further
// fields and items. What changes while a site runs is left out.
func Compare(path string, then, now json.RawMessage) error {
	var before, after any // JSON of any shape
	if err := errors.Join(json.Unmarshal(then, &before), json.Unmarshal(now, &after)); err != nil {
		return err
	}
	return errors.Join(missing(strings.TrimPrefix(path, "/api/v1/"), before, after)...)
}

func missing(at string, then, now any) (lacks []error) {
	if changes.MatchString(at) {
		return nil
	}
	switch then := then.(type) {
	case map[string]any:
		fields, _ := now.(map[string]any)
		for name, value := range then {
			lacks = append(lacks, missing(at+"."+name, value, fields[name])...)
		}
	case []any:
		items, _ := now.([]any)
		for _, item := range then {
			lacks = append(lacks, missingFromList(at+"[]", item, items)...)
		}
	case nil:
	default:
		if then != now {
			lacks = append(lacks, fmt.Errorf("%s was %.200v, and is %.200v", at, then, now))
		}
	}
	return lacks
}

// missingFromList compares an item with the one in a list that resembles it most.
func missingFromList(at string, item any, list []any) []error {
	if len(list) == 0 {
		return missing(at, item, nil)
	}
	var candidates [][]error
	for _, other := range list {
		lacks := missing(at, item, other)
		if len(lacks) == 0 {
			return nil
		}
		candidates = append(candidates, lacks)
	}
	return slices.MinFunc(candidates, func(a, b []error) int { return len(a) - len(b) })
}

// changes matches the places in replies that describe the present, and not what is stored.
var changes = regexp.MustCompile(`^(` + strings.Join([]string{
	`NONE`,
}, "|") + `)$`)
