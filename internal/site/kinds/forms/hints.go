package forms

import (
	_ "embed"
	"strings"
	"sync"
)

var (
	//go:embed layouts.txt
	layoutText string
	// labelText has lines of KEY or TYPE.KEY, the Japanese label, the English one unless the key
	// serves, and a help text that replaces the field's doc tag. After the line "# help" come lines
	// of a help text and its Japanese.
	//
	//go:embed labels.tsv
	labelText string
)

type hints struct {
	layouts map[string]map[string]placement // by type and key
	labels  map[string]label
	help    map[string]string
}

type placement struct {
	position          int // from 1
	variant, advanced bool
	marks             string
}

type label struct{ japanese, english, help string }

var loadHints = sync.OnceValue(func() *hints {
	h := &hints{map[string]map[string]placement{}, map[string]label{}, map[string]string{}}
	var p placement
	for line := range strings.Lines(layoutText) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		if h.layouts[words[0]] == nil { // otherwise the line continues the previous one
			h.layouts[words[0]], p = map[string]placement{}, placement{}
		}
		for _, word := range words[1:] {
			switch key, marks, _ := strings.Cut(word, ":"); word {
			case "(", ")":
				p.variant = word == "("
			case "|":
				p.advanced = true
			default:
				p.position, p.marks = p.position+1, marks
				h.layouts[words[0]][key] = p
			}
		}
	}
	labels, help, _ := strings.Cut(labelText, "# help\n")
	for line := range strings.Lines(labels) {
		cells := strings.Split(strings.TrimSpace(line)+"\t\t\t", "\t")
		h.labels[cells[0]] = label{cells[1], cells[2], cells[3]}
	}
	for line := range strings.Lines(help) {
		english, japanese, _ := strings.Cut(strings.TrimSpace(line), "\t")
		h.help[english] = japanese
	}
	return h
})

// apply sets what the marks after a key in layouts.txt say.
func (f *Field) apply(marks string) {
	marks, f.Example, _ = strings.Cut(marks, ">")
	for mark := range strings.FieldsFuncSeq(marks, func(r rune) bool { return r == ':' }) {
		switch value := mark[1:]; mark[0] {
		case '!':
			f.Required = true
		case '-':
			f.Hidden = true
		case '+':
			f.Multiline = true
		case ',':
			f.Commas = true
		case '~':
			f.Unit = value
		case '@':
			f.Pick = strings.ReplaceAll(value, ",", " ")
		case '=':
			f.Choices = strings.Split(value, ",")
		}
	}
}
