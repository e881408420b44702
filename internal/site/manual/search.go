package manual

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Limits of a search.
const (
	maxWords   = 8
	maxHits    = 30
	excerptLen = 200 // bytes
)

// unsearched are the contents and the developers' pages.
var unsearched = []string{Contents, "architecture", "testing"}

// Hit is a section that has every word of a search.
type Hit struct {
	URL, Page, Heading, Excerpt string

	score int
}

// Search returns the best sections for some words.
func Search(query string) (hits []Hit) {
	words := strings.Fields(strings.ToLower(query))
	words = words[:min(len(words), maxWords)]
	if len(words) == 0 {
		return nil
	}
	for _, name := range Names() {
		p := Open(name)
		for _, s := range p.Sections {
			score := p.score(s, words)
			if score > 0 && !slices.Contains(unsearched, name) {
				hits = append(hits, Hit{Path + "/" + name + "#" + s.Anchor, p.Title, s.Heading, excerpt(s.Text, words[0]), score})
			}
		}
	}
	slices.SortStableFunc(hits, func(a, b Hit) int { return cmp.Compare(b.score, a.score) })
	return hits[:min(len(hits), maxHits)]
}

// score is 0 if the section lacks a word.
func (p *Page) score(s Section, words []string) (score int) {
	title, heading, text := strings.ToLower(p.Title), strings.ToLower(s.Heading), strings.ToLower(s.Text)
	for _, word := range words {
		found := 20*min(1, strings.Count(heading, word)) + min(10, strings.Count(text, word))
		if strings.Contains(title, word) {
			found += 5
		}
		if found == 0 {
			return 0
		}
		score += found
	}
	if !slices.Contains(Generated, p.Name) {
		score *= 4
	}
	return score
}

func excerpt(text, word string) string {
	start := min(len(text), max(0, strings.Index(strings.ToLower(text), word)-excerptLen/4))
	end := min(len(text), start+excerptLen)
	for start > 0 && start < len(text) && !utf8.RuneStart(text[start]) {
		start--
	}
	for end < len(text) && !utf8.RuneStart(text[end]) {
		end++
	}
	part := text[start:end]
	if start > 0 {
		part = "…" + part
	}
	if end < len(text) {
		part += "…"
	}
	return part
}
