// Command mibstates derives the shipped table of sensors from makers' MIBs:
//
//	go run ./internal/monitoring/device/mibstates DIRECTORY... >/tmp/table && mv /tmp/table internal/monitoring/device/enumerations.tsv
//
// It reads every file below the directories, and skips those that do not compile. Where MIBs disagree about
// an OID, the enumeration with the most labels counts, because makers add values in later versions.
package main

import (
	"fmt"
	"io/fs"
	"log"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/monitoring/device"
)

var (
	header   = regexp.MustCompile(`(?m)^\s*([A-Za-z][\w-]*)\s+(?:\{[^}]*\}\s*)?DEFINITIONS\b`)
	imported = regexp.MustCompile(`\bFROM\s+([A-Za-z][\w-]*)`)
)

// headBytes is how much of a file is searched for its name and its imports.
const headBytes = 16 << 10

// library compiles MIB files, each after those that it imports from.
type library struct {
	paths    []string
	byModule map[string]string
	// imports has the compiled modules of each file that another has needed, with their own imports.
	imports map[string][]mib.Module
}

func (l *library) add(path string, entry fs.DirEntry, err error) error {
	if err != nil || entry.IsDir() {
		return err
	}
	text, err := os.ReadFile(path) //nolint:gosec // the caller names the directory
	if match := header.FindSubmatch(text[:min(len(text), headBytes)]); match != nil {
		l.paths = append(l.paths, path)
		if name := string(match[1]); l.byModule[name] == "" {
			l.byModule[name] = path
		}
	}
	return err
}

// compile returns the modules of a file, and those that it needs.
func (l *library) compile(path string) (own, needed []mib.Module) {
	text, err := os.ReadFile(path) //nolint:gosec // likewise
	if err != nil {
		log.Fatal(err)
	}
	byName := map[string]mib.Module{}
	for _, match := range imported.FindAllSubmatch(text[:min(len(text), headBytes)], -1) {
		for _, m := range l.importFrom(l.byModule[string(match[1])]) {
			byName[m.Name] = m
		}
	}
	needed = slices.Collect(maps.Values(byName))
	own, _, _ = mib.Compile([]mib.File{{Name: path, Text: string(text)}}, needed) // none if it is faulty
	return own, needed
}

func (l *library) importFrom(path string) []mib.Module {
	if _, isCompiled := l.imports[path]; !isCompiled && path != "" {
		l.imports[path] = nil // in case of a cycle
		own, needed := l.compile(path)
		l.imports[path] = slices.Concat(own, needed)
	}
	return l.imports[path]
}

func main() {
	l := library{byModule: map[string]string{}, imports: map[string][]mib.Module{}}
	for _, directory := range os.Args[1:] {
		if err := filepath.WalkDir(directory, l.add); err != nil {
			log.Fatal(err)
		}
	}
	found, faulty := map[string]device.Enumeration{}, 0
	for _, path := range l.paths {
		modules, _ := l.compile(path)
		if modules == nil {
			faulty++
		}
		for _, m := range modules {
			for i := range m.Objects {
				e, isSensor := device.EnumerationOf(&m.Objects[i])
				if isSensor && len(e.Labels) > len(found[e.OID].Labels) {
					found[e.OID] = e
				}
			}
		}
	}
	for _, oid := range slices.SortedFunc(maps.Keys(found), device.CompareOIDs) {
		e := found[oid]
		fmt.Fprintln(os.Stdout, e.Line())
	}
	log.Printf("%d columns in %d files, of which %d do not compile", len(found), len(l.paths), faulty)
}
