package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/docs"
	"github.com/futago/futago/internal/site/manual"
	"github.com/futago/futago/internal/text/lazy"
)

// pageLink matches a Markdown link to a page of the manual.
var pageLink = lazy.MustCompile(`\[([^]]+)\]\(([a-z.-]+)\.md(#[^)]*)?\)`)

// manualPage returns a page for the terminal, where a link is the command that prints its target.
// The empty topic is the table of contents.
func manualPage(topic string) (page string, found bool) {
	name := cmp.Or(strings.TrimSuffix(strings.TrimPrefix(topic, "docs/"), ".md"), "README")
	text, err := fs.ReadFile(docs.Pages(), name+".md")
	if err != nil {
		return "", false
	}
	if name == "README" {
		return manualContents(string(text)), true
	}
	return pageLink().ReplaceAllString(string(text), "$1 (futago help --manual $2)"), true
}

// manualContents prints each topic of the contents' tables on its own line, below the subject of its row.
func manualContents(page string) string {
	var out strings.Builder
	for line := range strings.Lines(page) {
		links := pageLink().FindAllStringSubmatch(line, -1)
		switch {
		case strings.HasPrefix(line, "#"):
			out.WriteString("\n" + line)
		case strings.HasPrefix(line, "|") && links != nil:
			out.WriteString("\n" + strings.TrimSpace(strings.Split(line, "|")[1]) + "\n")
		}
		for _, link := range links {
			out.WriteString("  " + link[1] + " (futago help --manual " + link[2] + ")\n")
		}
	}
	return strings.TrimPrefix(out.String(), "\n")
}

func manualTopics() []string {
	pages, _ := fs.Glob(docs.Pages(), "*.md") // the pattern is valid
	for i, page := range pages {
		pages[i] = strings.TrimSuffix(page, ".md")
	}
	return pages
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
