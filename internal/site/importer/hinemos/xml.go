package hinemos

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// Limits of one export.
const (
	maxBytes    = 512 << 20
	maxFiles    = 10_000
	maxSettings = 10_000_000
	maxDepth    = 64
)

func invalid(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}

type xmlReader struct {
	Export
	bytes           int64
	files, settings int
	names           map[xml.Name]*xmlName
}

// xmlName is the one copy of a name.
type xmlName struct {
	local string
	// owner is the last element with an attribute of this name.
	owner *element
}

func (r *xmlReader) intern(name xml.Name) *xmlName {
	n := r.names[name]
	if n == nil {
		n = &xmlName{local: name.Local}
		r.names[name] = n
	}
	return n
}

// start returns an element with its attributes, which share one allocation.
func (r *xmlReader) start(t xml.StartElement) (*element, error) {
	e, attributes := &element{name: r.intern(t.Name).local}, make([]element, len(t.Attr))
	for i, a := range t.Attr {
		name := r.intern(a.Name)
		if name.owner == e {
			return nil, fmt.Errorf("the attribute %s occurs twice", name.local)
		}
		name.owner = e
		if a.Name.Space == "" && name.local != "xmlns" {
			attributes[i] = element{name: name.local, text: a.Value}
			e.children = append(slices.Grow(e.children, len(t.Attr)-i), &attributes[i])
		}
	}
	return e, nil
}

// ReadFiles reads a directory, a zip archive or one XML file.
func ReadFiles(name string) (*Export, error) {
	var r xmlReader
	info, err := os.Stat(name)
	switch {
	case err != nil:
	case info.IsDir():
		err = r.directory(name)
	case strings.EqualFold(filepath.Ext(name), ".xml"):
		err = r.file(name, info, func() (io.ReadCloser, error) { return os.Open(name) })
	default:
		err = r.archive(name)
	}
	if err != nil {
		return nil, invalid("%v", err)
	} else if len(r.documents) == 0 {
		return nil, invalid("%s has no XML files", name).WithAction("name the folder or zip file that Hinemos's Utility wrote")
	}
	return &r.Export, nil
}

func (r *xmlReader) directory(dir string) error {
	files := os.DirFS(dir)
	return fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := fs.Stat(files, name)
		if err != nil {
			return err
		}
		return r.file(name, info, func() (io.ReadCloser, error) { return files.Open(name) })
	})
}

func (r *xmlReader) archive(name string) error {
	z, err := zip.OpenReader(name)
	if err != nil {
		return fmt.Errorf("%s is not a directory, an XML file or a readable zip file: %w", name, err)
	}
	defer z.Close()
	slices.SortFunc(z.File, func(a, b *zip.File) int { return cmp.Compare(a.Name, b.Name) })
	for _, f := range z.File {
		if err := r.file(f.Name, f.FileInfo(), f.Open); err != nil {
			return err
		}
	}
	return nil
}

func (r *xmlReader) file(name string, info fs.FileInfo, open func() (io.ReadCloser, error)) error {
	r.files++
	switch {
	case r.files > maxFiles:
		return fmt.Errorf("the export has more than %d files", maxFiles)
	case info.IsDir(), strings.HasPrefix(path.Base(name), "._"): // macOS's metadata
		return nil
	case !info.Mode().IsRegular() || !strings.EqualFold(path.Ext(name), ".xml"):
		r.unread = append(r.unread, [2]string{name, "it is not an XML file"})
		return nil
	case info.Size() < 0 || info.Size() > maxBytes-r.bytes:
		return fmt.Errorf("%s: the export is larger than %d MiB", name, maxBytes>>20)
	}
	f, err := open()
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	defer f.Close()
	content := bytes.NewBuffer(make([]byte, 0, info.Size()+bytes.MinRead))
	_, err = content.ReadFrom(io.LimitReader(f, info.Size()+1))
	r.bytes += info.Size()
	if err == nil {
		err = r.parse(name, content.Bytes())
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

func (r *xmlReader) parse(name string, content []byte) error {
	text, err := textfile.Decode(content)
	if err != nil {
		return err
	}
	r.names = map[xml.Name]*xmlName{}
	d, top := xml.NewDecoder(strings.NewReader(text)), &element{}
	d.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil } // it is decoded already
	if err = r.content(d, top, 0); errors.Is(err, io.EOF) {
		if len(top.children) == 1 {
			r.documents = append(r.documents, document{name, top.children[0]})
			return nil
		}
		err = errors.New("the file must have one root element")
	}
	problem := err.Error()
	if syntax, ok := errors.AsType[*xml.SyntaxError](err); ok {
		problem, _, _ = strings.Cut(syntax.Msg, " &") // a stray & may be part of a password
	}
	line, column := d.InputPos()
	return fmt.Errorf("line %d, column %d: %.200s", line, column, problem)
}

// content reads up to the end of an element. Attributes become children.
func (r *xmlReader) content(d *xml.Decoder, e *element, depth int) error {
	var text []byte
	for {
		token, err := d.Token()
		if err != nil {
			return err
		}
		switch t := token.(type) {
		case xml.StartElement:
			r.settings += 1 + len(t.Attr)
			if r.settings > maxSettings || depth == maxDepth {
				return fmt.Errorf("the export has more than %d settings or %d levels", maxSettings, maxDepth)
			}
			child, err := r.start(t)
			if err != nil {
				return err
			}
			e.children = append(e.children, child)
			if err := r.content(d, child, depth+1); err != nil {
				return err
			}
		case xml.CharData:
			if depth == 0 && strings.TrimSpace(string(t)) != "" {
				return errors.New("there is text outside the root element")
			}
			text = append(text, t...)
		case xml.EndElement:
			e.text = string(text)
			return nil
		}
	}
}
