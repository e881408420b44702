package configdir

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource/yamljson"
)

// inventory is a repository without its revision.
type inventory struct {
	Nodes  []futago.Node  `json:"nodes"`
	Scopes []futago.Scope `json:"scopes"`
}

// write writes the nodes in parts, because the YAML encoder needs 15 KB for each.
func (r inventory) write(to *bytes.Buffer) error {
	type part struct {
		Nodes  []futago.Node  `json:"nodes,omitempty"`
		Scopes []futago.Scope `json:"scopes,omitzero"`
	}
	if len(r.Nodes) == 0 {
		return yamljson.Write(to, []inventory{r})
	}
	to.WriteString("nodes:\n")
	for nodes := range slices.Chunk(r.Nodes, 1000) {
		var text bytes.Buffer
		if err := yamljson.Write(&text, []part{{Nodes: nodes}}); err != nil {
			return err
		}
		to.Write(bytes.TrimPrefix(text.Bytes(), []byte("nodes:\n")))
	}
	return yamljson.Write(to, []part{{Scopes: append([]futago.Scope{}, r.Scopes...)}})
}

// Export replaces the configuration files in dir, after it has read everything, and returns their names.
func Export(ctx context.Context, c *client.Client, dir string) ([]string, error) {
	done, err := export(ctx, c, dir, nil)
	return done.Files, err
}

// Exported is what an export has written.
type Exported struct {
	Files   []string   `json:"files"`
	Secrets []Variable `json:"secrets"`
}

// ExportWithReferences is [Export] with a reference to an environment variable in place of each mask.
func ExportWithReferences(ctx context.Context, c *client.Client, dir string) (Exported, error) {
	return export(ctx, c, dir, newReferenceWriter())
}

func export(ctx context.Context, c *client.Client, dir string, references *referenceWriter) (Exported, error) {
	files, err := exportFiles(ctx, c, references)
	if err != nil {
		return Exported{}, err
	}
	secrets := references.finish(files, dir)
	if err := writeFiles(dir, files); err != nil {
		return Exported{}, err
	}
	warnOfOtherFiles(dir, c.Warn)
	return Exported{slices.Sorted(maps.Keys(files)), secrets}, nil
}

func exportFiles(ctx context.Context, c *client.Client, references *referenceWriter) (map[string]*bytes.Buffer, error) {
	var r inventory
	var forbidden []string // the files that the role may not read
	refusal := c.Get(ctx, repositoryRoute, nil, &r)
	if futago.CodeOf(refusal) == futago.CodeForbidden {
		forbidden = append(forbidden, repositoryFile)
	} else if refusal != nil {
		return nil, refusal
	}
	owned, err := exportTemplates(ctx, c, &r)
	if err != nil {
		return nil, err
	}
	references.markNodes(r.Nodes)
	for i := range r.Nodes {
		r.Nodes[i].Inventory = nil // the devices report it, so a file would only become outdated
	}
	files := map[string]*bytes.Buffer{repositoryFile: {}}
	if err := r.write(files[repositoryFile]); err != nil {
		return nil, err
	}
	for _, s := range sections() {
		files[s.file()] = &bytes.Buffer{}
		err := s.export(ctx, c, references, owned, files[s.file()])
		if futago.CodeOf(err) == futago.CodeForbidden {
			forbidden, refusal = append(forbidden, s.file()), err
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", s.name(), err)
		}
	}
	for _, name := range forbidden {
		delete(files, name)
	}
	if len(files) == 0 {
		return nil, refusal
	}
	missing, err := missingTargets(ctx, c)
	hasCustomRole := futago.CodeOf(err) == futago.CodeForbidden
	if hasCustomRole || forbidden != nil {
		c.Warn(fact.Text(inputfact.PartialExport.New(strings.Join(forbidden, ", "))))
	}
	if hasCustomRole {
		return files, nil
	}
	if err == nil && len(missing) > 0 {
		files[missingFile] = bytes.NewBufferString("# The other files name these objects, which do not exist. futago apply accepts that.\n")
		err = yamljson.Write(files[missingFile], missing)
	}
	return files, err
}

func writeFiles(dir string, files map[string]*bytes.Buffer) error {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	if files[missingFile] == nil {
		if err := os.Remove(filepath.Join(dir, missingFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for name, content := range files {
		if err := atomicfile.Write(filepath.Join(dir, name), bytes.TrimPrefix(content.Bytes(), []byte("revision: 0\n")), 0o640); err != nil {
			return err
		}
	}
	return nil
}

// warnOfOtherFiles names the files that apply reads beside those of the export.
func warnOfOtherFiles(dir string, warn func(string)) {
	names, _ := listBelow(dir, ".") // apply reports an unreadable folder
	for _, name := range names {
		standard := standardFile(name)
		if standard != "" && standard != name {
			warn(fmt.Sprintf("apply reads %s as well as %s, and refuses an object that is in both", name, standard))
		}
	}
}

func (s section) export(ctx context.Context, c *client.Client, references *referenceWriter, owned templates.Export, to *bytes.Buffer) error {
	stored, err := s.fetch(ctx, c)
	if err == nil && s.singleton() {
		stored[0].doc, err = s.edit(stored[0].doc, masker{}.mask)
	}
	if err != nil {
		return err
	}
	if len(stored) == 0 {
		to.WriteString("[]\n")
		return nil
	}
	if err := s.editMonitors(stored, owned.Monitor); err != nil {
		return err
	}
	if err := references.markObjects(s, stored); err != nil {
		return err
	}
	return yamljson.Write(to, docsOf(stored))
}

func docsOf(objects []object) (docs []json.RawMessage) {
	for _, o := range objects {
		docs = append(docs, o.doc)
	}
	return docs
}
