package manual

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func names() []string { return slices.Sorted(maps.Keys(pages())) }

// isGuide reports whether a page is read from top to bottom, unlike the reference and the developers' pages.
func isGuide(name string) bool {
	others := []string{Contents, "limits", "benchmarks", "tested", "architecture", "testing", "tutorial.ja"}
	return !strings.HasPrefix(name, "reference-") && !slices.Contains(Generated, name) && !slices.Contains(others, name)
}

// exists reports whether a link from a page has its page and its heading.
func exists(from, link string) bool {
	name, anchor, anchored := strings.Cut(strings.TrimPrefix(address(from, link), Path+"/"), "#")
	page := Open(name)
	if page == nil {
		return File(name) != nil
	}
	return !anchored || slices.ContainsFunc(page.Sections, func(s Section) bool { return s.Anchor == anchor })
}

func TestLinksHaveTargets(t *testing.T) {
	for _, name := range names() {
		for _, link := range Open(name).Links {
			if !exists(name, link) {
				t.Errorf("%s.md links to %s", name, link)
			}
		}
	}
	for plural, name := range kindPages {
		if Open(name) == nil {
			t.Errorf("the form of %s links to %s", plural, name)
		}
	}
	outside, _ := filepath.Glob("../../../*.md")
	for _, file := range outside {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, link := range regexp.MustCompile(`\]\(docs/([^)]+)\)`).FindAllSubmatch(text, -1) {
			if !exists(Contents, string(link[1])) {
				t.Errorf("%s links to %s", filepath.Base(file), link[1])
			}
		}
	}
}

func TestContentsListEveryPage(t *testing.T) {
	for _, name := range names() {
		if name != Contents && !slices.Contains(Open(Contents).Links, name+".md") {
			t.Errorf("the table of contents lacks %s.md", name)
		}
	}
}

func TestSearchFindsRecipes(t *testing.T) {
	for _, words := range []string{"website", "forgot password", "reset password", "telegram", "docker"} {
		hits := Search(words)
		if len(hits) == 0 || hits[0].Page != "Recipes" {
			t.Errorf("%s finds %+v", words, hits[:min(1, len(hits))])
		}
	}
}

func TestGuidesStartWithAnExample(t *testing.T) {
	const mostWordsBefore = 300
	for _, name := range names() {
		before, _, found := strings.Cut(string(File(name+".md")), "```")
		if isGuide(name) && (!found || len(strings.Fields(before)) > mostWordsBefore) {
			t.Errorf("%s.md has %d words before its first example", name, len(strings.Fields(before)))
		}
	}
}

func TestSearchPrefersTheGuide(t *testing.T) {
	hits := Search("Floating ADDRESS")
	if len(hits) == 0 || hits[0].URL != "/docs/failover#floating-address" {
		t.Errorf("got %+v", hits[:min(3, len(hits))])
	}
	if hits := Search("floating zzyzx"); len(hits) != 0 {
		t.Errorf("a word that no page has finds %+v", hits[0])
	}
}

// The console serves no design notes, so this follows their links in the source tree.
func TestLinksOfDesignsHaveTargets(t *testing.T) {
	const root = "../../.."
	links, count := regexp.MustCompile(`\]\(([^):\s]+)\)`), 0
	err := filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Name() != "DESIGN.md" {
			return err
		}
		text, err := os.ReadFile(file)
		for _, link := range links.FindAllStringSubmatch(string(text), -1) {
			count++
			name, anchor, anchored := strings.Cut(link[1], "#")
			target := filepath.Join(filepath.Dir(file), cmp.Or(name, entry.Name()))
			if _, err := os.Stat(target); err != nil || anchored && !hasHeading(target, anchor) {
				t.Errorf("%s links to %s", file, link[1])
			}
		}
		return err
	})
	if err != nil || count == 0 {
		t.Errorf("%d links, %v", count, err)
	}
}

// hasHeading reports whether a Markdown file has a heading with that anchor.
func hasHeading(file, anchor string) bool {
	text, _ := os.ReadFile(file) // a missing file has no headings
	punctuation := regexp.MustCompile(`[^\w -]`)
	for line := range strings.Lines(string(text)) {
		title := strings.TrimSpace(punctuation.ReplaceAllString(strings.ToLower(line), ""))
		if strings.HasPrefix(line, "#") && strings.ReplaceAll(title, " ", "-") == anchor {
			return true
		}
	}
	return false
}
