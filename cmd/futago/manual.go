package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/site/manual"
	"github.com/futago/futago/internal/text/lazy"
)

// pageLink matches a Markdown link to a page of the manual.
var pageLink = lazy.MustCompile(`\[([^]]+)\]\(([\w./-]+\.md)(#[^)]*)?\)`)

// manualPage returns a page for the terminal, where a link is the command that prints its target.
// The empty topic is the table of contents.
func manualPage(topic string) (page string, found bool) {
	file := manual.FileOf(manual.NameOf(strings.TrimPrefix(topic, "docs/")))
	if topic == "" || file == manual.FileOf(manual.Contents) {
		return manualContents(), true
	}
	if file == "" {
		return "", false
	}
	return pageLink().ReplaceAllStringFunc(string(manual.File(file)), func(link string) string { return asCommand(file, link) }), true
}

// asCommand returns the text of a file's link, and the command that prints its target if the manual has that.
func asCommand(from, link string) string {
	parts := pageLink().FindStringSubmatch(link)
	target, _ := manual.Resolve(from, parts[2])
	if target == "" {
		return parts[1]
	}
	return parts[1] + " (futago help --manual " + manual.NameOf(target) + ")"
}

// manualContents prints each topic of the contents' tables on its own line, below the subject of its row.
func manualContents() string {
	file := manual.FileOf(manual.Contents)
	var out strings.Builder
	for line := range strings.Lines(string(manual.File(file))) {
		links := pageLink().FindAllString(line, -1)
		switch {
		case strings.HasPrefix(line, "#"):
			out.WriteString("\n" + line)
		case strings.HasPrefix(line, "|") && links != nil:
			out.WriteString("\n" + strings.TrimSpace(strings.Split(line, "|")[1]) + "\n")
		}
		for _, link := range links {
			out.WriteString("  " + asCommand(file, link) + "\n")
		}
	}
	return strings.TrimPrefix(out.String(), "\n")
}

// shownHits is how many sections a search of the manual prints.
const shownHits = 8

// printHits prints the sections of the manual that have some words, each with the command that shows its page.
func printHits(e *cli.Env, words string) {
	hits := manual.Search(words)
	for _, hit := range hits[:min(len(hits), shownHits)] {
		page, _, _ := strings.Cut(strings.TrimPrefix(hit.URL, manual.Path+"/"), "#")
		fmt.Fprintf(e.Out, "%s (futago help --manual %s)\n%s\n", cmp.Or(hit.Heading, hit.Page), page, cli.Wrap(hit.Excerpt, "    "))
	}
}
