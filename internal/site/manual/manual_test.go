package manual

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// isGuide reports whether a page is read from top to bottom, unlike the reference and the developers' pages.
func isGuide(name string) bool {
	return strings.HasPrefix(FileOf(name), "guide/") && name != "tutorial.ja"
}

// exists reports whether a link from a page has its page and its heading.
func exists(from, link string) bool {
	file, anchor := Resolve(FileOf(from), link)
	if File(file) == nil {
		return false
	}
	return anchor == "" || slices.ContainsFunc(Open(NameOf(file)).Sections, func(s Section) bool { return s.Anchor == anchor })
}

func TestLinksHaveTargets(t *testing.T) {
	for _, name := range Names() {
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
	for _, name := range Names() {
		if name != Contents && !slices.Contains(Open(Contents).Links, FileOf(name)) {
			t.Errorf("the table of contents lacks %s.md", name)
		}
	}
}

func TestSearchFindsTasks(t *testing.T) {
	for words, page := range map[string]string{
		"website": "Templates", "forgot password": "Recipes", "reset password": "Recipes", "telegram": "Channels", "docker": "Checks", "snmpv3": "Syslog and traps",
	} {
		hits := Search(words)
		if len(hits) == 0 || hits[0].Page != page {
			t.Errorf("%s finds %+v", words, hits[:min(1, len(hits))])
		}
	}
}

func TestGuidesStartWithAnExample(t *testing.T) {
	const mostWordsBefore = 300
	for _, name := range Names() {
		before, _, found := strings.Cut(string(File(FileOf(name))), "```")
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

// The console serves no design notes or sources, so this follows the links of every page in the source tree.
func TestLinksInTheTreeHaveTargets(t *testing.T) {
	const root = "../../.."
	links, count := regexp.MustCompile(`\]\(([^):{\s]+)\)`), 0
	err := filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
		if err == nil && slices.Contains([]string{"build", "node_modules", "testdata"}, entry.Name()) {
			return fs.SkipDir
		}
		if err != nil || filepath.Ext(file) != ".md" {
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
	used := map[string]int{}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "#") && anchorOf(strings.TrimSpace(strings.TrimLeft(line, "#")), used) == anchor {
			return true
		}
	}
	return false
}

// The pages of 0.8.0 keep their names.
func TestReleasedNamesAreServed(t *testing.T) {
	for name := range strings.FieldsSeq(`README access agents alertmanager alerts api architecture automation backup benchmarks built-in-alerts calendars certificates
		channels checks cli command-line configuration console container cron-jobs destinations devices discovery events facts failover
		fields fileserver groups guests hinemos how-it-works image install jobs limits load-balancer metrics monitors nagios-zabbix
		networks production prometheus recipes recovery-of-jobs reference-access reference-agents reference-alerts reference-balancer
		reference-channels reference-cluster reference-console reference-events reference-files reference-groups reference-guests
		reference-hinemos reference-jobs reference-monitoring reference-prometheus reference-recovery reference-releases
		reference-sambamon reference-setup reference-storage reference-windows replies reports repository rules runbook single-sign-on
		sizing templates tested testing third-vote triggers tutorial tutorial.ja upgrade windows`) {
		if Open(name) == nil {
			t.Errorf("there is no page %s", name)
		}
	}
}
