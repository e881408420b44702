package mib

import (
	"strings"
	"unicode"
)

// Vocabulary is what uploaded modules can add to the line of a trap.
type Vocabulary struct {
	// Words has the parts of names and labels, in lower case.
	Words map[string]Meaning
	// Formats says that some values are shown as a date or a MAC address.
	Formats bool
}

// Meaning is where a word can appear.
type Meaning struct {
	// Traps are the OIDs of the notifications with the word in their name.
	Traps []string
	// Elsewhere says that another name or a label has it, so that any trap may show it.
	Elsewhere bool
}

func vocabularyOf(modules []Module) *Vocabulary {
	v := &Vocabulary{Words: map[string]Meaning{}}
	add := func(name, trap string) {
		for word := range strings.FieldsFuncSeq(strings.ToLower(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
			m := v.Words[word]
			if trap == "" {
				m.Elsewhere = true
			} else {
				m.Traps = append(m.Traps, trap)
			}
			v.Words[word] = m
		}
	}
	for _, m := range modules {
		for _, o := range m.Objects {
			if o.Trap {
				add(o.Name, o.OID)
			} else {
				add(o.Name, "")
			}
			for _, label := range o.Labels {
				add(label, "")
			}
			v.Formats = v.Formats || o.Format != ""
		}
	}
	return v
}
