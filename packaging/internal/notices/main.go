// Command notices prints the licence and notice texts of everything that a program
// contains besides Futago's own code: Go, the linked modules and embedded web assets.
//
//	go run ./packaging/internal/notices -os linux -arch amd64 ./cmd/futago
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

const preface = `Third-party notices

This program contains the software below. The source of each Go module is unmodified,
and is available with: go mod download MODULE@VERSION
`

// goPackage is the part of go list's output that locates licence texts.
type goPackage struct {
	ImportPath, Dir string
	EmbedFiles      []string
	Standard        bool
	Module          *goModule
}

type goModule struct {
	Path, Version, Dir string
	Main               bool
}

// A component maps the names of its legal files to their texts.
type component map[string]string

var (
	licenceName = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying)`)
	noticeName  = regexp.MustCompile(`(?i)^(notice|patents|copyright)`)
	// assetNotice is the comment that minifiers keep at the top of a script or style sheet.
	assetNotice = regexp.MustCompile(`^(?s:/\*!.*?\*/\s*)+`)
)

func main() {
	goos := flag.String("os", runtime.GOOS, "the program's operating system")
	arch := flag.String("arch", runtime.GOARCH, "the program's architecture")
	flag.Parse()
	packages, err := linked(*goos, *arch, flag.Args())
	if err == nil {
		err = write(os.Stdout, packages)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "notices:", err)
		os.Exit(1)
	}
}

func linked(goos, arch string, programs []string) ([]goPackage, error) {
	cmd := exec.Command("go", append([]string{"list", "-deps", "-json=ImportPath,Dir,Standard,EmbedFiles,Module"}, programs...)...) //nolint:noctx // ends with the build
	cmd.Env, cmd.Stderr = append(os.Environ(), "GOOS="+goos, "GOARCH="+arch, "CGO_ENABLED=0"), os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	var packages []goPackage
	for dec := json.NewDecoder(bytes.NewReader(out)); dec.More(); {
		var p goPackage
		if err := dec.Decode(&p); err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}
	return packages, nil
}

// write prints nothing if a component has no licence text.
func write(w io.Writer, packages []goPackage) error {
	all, assets := map[string]component{}, component{}
	for _, p := range packages {
		var name, root string
		switch m := p.Module; {
		case p.Standard: // go list's Root can be wrong for a package that Go vendors
			name, root = "Go "+runtime.Version(), strings.TrimSuffix(p.Dir, filepath.FromSlash("/src/"+p.ImportPath))
		case m.Main:
			if err := assets.addAssets(p); err != nil {
				return err
			}
			continue
		default:
			name, root = m.Path+"@"+m.Version, m.Dir
		}
		if all[name] == nil {
			all[name] = component{}
		}
		if err := all[name].addFiles(root, p.Dir); err != nil {
			return err
		}
	}
	for name, c := range all {
		if !c.licensed() {
			return fmt.Errorf("%s has no licence text, so it cannot be distributed", name)
		}
	}
	all["Web assets"] = assets
	var b strings.Builder
	b.WriteString(preface)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		for _, file := range slices.Sorted(maps.Keys(all[name])) {
			fmt.Fprintf(&b, "\n==== %s: %s ====\n\n%s\n", name, file, all[name][file])
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func (c component) licensed() bool {
	for file, text := range c {
		if text != "" && licenceName.MatchString(filepath.Base(file)) {
			return true
		}
	}
	return false
}

// addFiles reads the legal files from dir up to root. A package that was copied into
// a module often has a licence of its own.
func (c component) addFiles(root, dir string) error {
	rel, err := filepath.Rel(root, dir)
	if err != nil || !filepath.IsLocal(rel) {
		return fmt.Errorf("%s is not below %q", dir, root)
	}
	for ; ; rel = filepath.Dir(rel) {
		entries, err := os.ReadDir(filepath.Join(root, rel))
		if err != nil {
			return err
		}
		for _, e := range entries {
			name := e.Name()
			if e.IsDir() || filepath.Ext(name) == ".go" || !licenceName.MatchString(name) && !noticeName.MatchString(name) {
				continue
			}
			text, err := os.ReadFile(filepath.Join(root, rel, name))
			if err != nil {
				return err
			}
			c[filepath.Join(rel, name)] = strings.Trim(string(text), "\r\n")
		}
		if rel == "." {
			return nil
		}
	}
}

func (c component) addAssets(p goPackage) error {
	for _, file := range p.EmbedFiles {
		text, err := os.ReadFile(filepath.Join(p.Dir, file))
		if err != nil {
			return err
		}
		if notice := assetNotice.Find(text); notice != nil {
			c[file] = strings.TrimSpace(string(notice))
		}
	}
	return nil
}
