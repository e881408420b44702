package configdir

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/text/textfile"
)

// source is one file of a kind.
type source struct {
	// name is relative to the directory.
	name, path string
	text       []byte
}

// standardFiles are the names that export writes, in dependency order.
func standardFiles() []string {
	names := []string{repositoryFile, missingFile}
	for _, s := range sections() {
		names = append(names, s.file())
	}
	return names
}

func isYAML(name string) bool {
	extension := strings.ToLower(filepath.Ext(name))
	return extension == ".yaml" || extension == ".yml"
}

// standardFile returns the name under which export writes the objects of a YAML file, or "".
// That is monitors.yaml for monitors.yml and for every file below monitors.
func standardFile(name string) string {
	kind, _, inFolder := strings.Cut(filepath.ToSlash(name), "/")
	if !inFolder {
		kind = strings.TrimSuffix(name, filepath.Ext(name))
	}
	if isYAML(name) && slices.Contains(standardFiles(), kind+".yaml") {
		return kind + ".yaml"
	}
	return ""
}

func isKindFolder(name string) bool { return standardFile(filepath.Join(name, "any.yaml")) != "" }

// readFiles returns a directory's configuration files by their standard names, or one such
// file. It warns of every other file that looks like configuration.
func readFiles(path string, prune bool, warn func(string)) (map[string][]source, error) {
	dir, names, err := listFiles(path)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the directory cannot be read").Wrap(err)
	}
	files := map[string][]source{}
	for _, name := range names {
		extension, standard := strings.ToLower(filepath.Ext(name)), standardFile(name)
		switch {
		case standard != "":
			s := source{name: name, path: filepath.Join(dir, name)}
			if s.text, err = os.ReadFile(s.path); err != nil {
				return nil, err
			}
			files[standard] = append(files[standard], s)
		case isYAML(name) && filepath.Dir(name) == ".":
			return nil, futago.Errorf(futago.CodeInvalid, "%s is not a known file name", name).WithAction("use %s", strings.Join(standardFiles(), ", "))
		case isYAML(name) || extension == ".json" || extension == ".csv":
			warn(name + " is not applied: apply reads only YAML files such as monitors.yaml and monitors/web.yaml")
		}
	}
	if len(files) == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "%s has no configuration files", path).WithAction("create them with futago export")
	}
	if prune && dir != path {
		return files, checkWholeKind(dir, names[0])
	}
	return files, nil
}

// checkWholeKind refuses to prune by one file if its kind has others.
func checkWholeKind(dir, name string) error {
	other := otherFile(dir, standardFile(name), name)
	if other != "" {
		return futago.Errorf(futago.CodeInvalid, "--prune would remove the objects of %s", other).WithAction("apply the whole directory")
	}
	return nil
}

// leavesOut reports whether path is a single file, in a directory that has another one of a kind.
func leavesOut(path, standard string) bool {
	dir, names, err := listFiles(path)
	return err == nil && dir != path && otherFile(dir, standard, names[0]) != ""
}

// otherFile returns a file of a kind besides name, or "".
func otherFile(dir, standard, name string) string {
	kind := strings.TrimSuffix(standard, ".yaml")
	others, _ := listBelow(dir, kind) // the folder is optional
	for _, other := range []string{kind + ".yaml", kind + ".yml"} {
		if _, err := os.Stat(filepath.Join(dir, other)); err == nil {
			others = append(others, other)
		}
	}
	for _, other := range others {
		if other != name && standardFile(other) == standard {
			return other
		}
	}
	return ""
}

// listFiles names the files in and below a directory, or a single file, relative to dir.
func listFiles(path string) (dir string, names []string, _ error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", nil, err
	}
	if info.IsDir() {
		names, err = listBelow(path, ".")
		return path, names, err
	}
	dir, name := filepath.Dir(path), filepath.Base(path)
	folder := filepath.Base(dir)
	if standardFile(name) == "" && isKindFolder(folder) {
		dir, name = filepath.Dir(dir), filepath.Join(folder, name)
	}
	return dir, []string{name}, nil
}

// listBelow names the files below a folder of dir. It leaves out hidden ones, such as those of version control.
func listBelow(dir, folder string) (names []string, _ error) {
	err := fs.WalkDir(os.DirFS(dir), folder, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == folder, err != nil && isKindFolder(name): // its objects would be pruned
			return err
		case entry.IsDir() && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		case entry.IsDir(), strings.HasPrefix(entry.Name(), "."):
		case isKindFolder(name) && linksToFolder(filepath.Join(dir, name), entry):
			linked, err := listBelow(dir, name) // the system limits the links in a path, which ends a cycle
			names = append(names, linked...)
			return err
		default:
			names = append(names, filepath.FromSlash(name))
		}
		return nil
	})
	return names, err
}

func linksToFolder(path string, entry fs.DirEntry) bool {
	if entry.Type()&fs.ModeSymlink == 0 {
		return false
	}
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// content finds a line that is more than a comment or a separator of documents.
var content = lazy.MustCompile(`(?m)^(?:---)?[ \t]*(?:[^\s#.-]|-[ \t]|-$)`)

// nullDocument finds what tools such as yq print for a missing value.
var nullDocument = lazy.MustCompile(`(?m)^(?:---)?[ \t]*(?:null|Null|NULL|~)[ \t\r]*$`)

// emptyFolders returns a folder without entries for each standard name that has one.
// Git leaves such a folder for a submodule that is not checked out.
func emptyFolders(dir string) map[string]string {
	empty := map[string]string{}
	for _, standard := range standardFiles() {
		_ = fs.WalkDir(os.DirFS(dir), strings.TrimSuffix(standard, ".yaml"), func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil || !entry.IsDir():
				return err // the folder is optional, and readFiles reports one that cannot be read
			case strings.HasPrefix(entry.Name(), "."):
				return fs.SkipDir
			}
			entries, err := os.ReadDir(filepath.Join(dir, name))
			if err == nil && len(entries) == 0 {
				empty[standard] = name
			}
			return err
		})
	}
	return empty
}

// blankFiles returns the name of a file without a document for each standard name that has one.
func blankFiles(files map[string][]source) map[string]string {
	blank := map[string]string{}
	for standard, sources := range files {
		for _, s := range sources {
			text, _ := textfile.Decode(s.text) // the parser reports the error
			if !content().MatchString(nullDocument().ReplaceAllString(text, "")) {
				blank[standard] = s.name
			}
		}
	}
	return blank
}
