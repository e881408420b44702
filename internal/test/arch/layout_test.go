package arch

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestTree compares the root and internal/ with the tree in docs/development/architecture.md.
func TestTree(t *testing.T) {
	tree := strings.Split(read(t, "docs/development/architecture.md"), "```")[1]
	var listed, parents []string
	for _, line := range regexp.MustCompile(`(?m)^( *)([\w./-]+)/ `).FindAllStringSubmatch(tree, -1) {
		parents = append(parents[:len(line[1])/2], line[2])
		listed = append(listed, filepath.Join(parents...))
	}
	for _, folder := range listed {
		if _, err := os.Stat(filepath.Join(root, folder)); err != nil {
			t.Errorf("the tree in docs/development/architecture.md: %v", err)
		}
	}
	ignored := strings.Fields(read(t, ".gitignore"))
	for _, parent := range []string{".", "internal"} {
		entries, err := os.ReadDir(filepath.Join(root, parent))
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			switch name := filepath.Join(parent, e.Name()); {
			case strings.HasPrefix(name, "."), slices.Contains(ignored, "/"+name+"/"): // tool state and build output
			case e.IsDir() && !slices.Contains(listed, name):
				t.Errorf("%s is not in the tree of docs/development/architecture.md: move it into its feature's folder", name)
			case strings.HasSuffix(name, ".go"):
				t.Errorf("%s: move it into its feature's folder", name)
			}
		}
	}
}

// TestPathsOfTheGuides checks the source paths that contributors are sent to.
func TestPathsOfTheGuides(t *testing.T) {
	sourcePath := regexp.MustCompile("`((?:agent|cmd|httpapi|integration|internal|packaging|probes|raftfsm|store)/[a-z0-9_./*-]+)`")
	for _, page := range []string{"docs/development/architecture.md", "CONTRIBUTING.md"} {
		paths := sourcePath.FindAllStringSubmatch(read(t, page), -1)
		if len(paths) == 0 {
			t.Errorf("%s names no path", page)
		}
		for _, path := range paths {
			if found, _ := filepath.Glob(filepath.Join(root, path[1])); len(found) == 0 {
				t.Errorf("%s names %s, which does not exist", page, path[1])
			}
		}
	}
}
