package console

import (
	"html/template"
	"strings"
)

// prose shows a description or comment on one line.
func prose(text string) template.HTML { return visible(oneLine(text), maxLine) }

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
