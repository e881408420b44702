package report

import (
	"slices"
	"strings"
)

const sectionMark = "\n### "

// keepSections returns text with those sections of old that it lacks, in their old places.
func keepSections(old, text string) string {
	title := func(section string) string {
		line, _, _ := strings.Cut(section, "\n")
		return line
	}
	fresh, merged := strings.Split("\n"+text, sectionMark), strings.Split(old, sectionMark)
	merged[0] = fresh[0]
	for _, section := range fresh[1:] {
		if i := slices.IndexFunc(merged[1:], func(s string) bool { return title(s) == title(section) }); i >= 0 {
			merged[i+1] = section
		} else {
			merged = append(merged, section)
		}
	}
	for i := 1; i < len(merged); i++ {
		merged[i] = strings.TrimRight(merged[i], "\n") + "\n"
	}
	return strings.TrimPrefix(strings.Join(merged, sectionMark), "\n")
}
