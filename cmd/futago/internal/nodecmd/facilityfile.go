package nodecmd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/text/aligned"
)

// namesFile reports whether the only argument of node set or scope set is a file. An ID may have
// dots too, so the file must exist.
func namesFile(argument string) bool {
	isData := slices.Contains([]string{".yaml", ".yml", ".json", ".csv"}, strings.ToLower(filepath.Ext(argument)))
	_, err := os.Stat(argument)
	return argument == "-" || isData && err == nil
}

// setFacilityFile sets the one node or scope in a file, or imports the file if it is a repository.
func setFacilityFile[T any](e *cli.Env, f cli.DryRunFlag, file, collection string, idOf func(*T) futago.FacilityID) error {
	text, err := cli.ReadDefinitions(e, file)
	if err != nil {
		return err
	}
	if formatOf("", file) == "csv" || !slices.Contains(yamljson.FirstFields(text), "id") {
		return (&repositoryImportCmd{File: file, DryRun: f.DryRun}).send(e, text)
	}
	object, err := configdir.ReadOne[T](&e.Secrets, file, text)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	err = e.Secrets.Check(e.Ctx, e.Warn)
	if err != nil {
		return err
	}
	doc, err := configdir.Encode(&object)
	if err != nil {
		return err
	}
	path := collection + "/" + url.PathEscape(string(idOf(&object)))
	return changeFacility(e, f, path, func(cl *client.Client, out *httpapi.Imported) error {
		return cl.Do(e.Ctx, http.MethodPut, path+cli.DryRunQuery(f.DryRun), cli.NewKey(), doc, out)
	})
}

// changedFacility is what node set and scope set print: the stored object, and how it has changed.
type changedFacility struct {
	stored json.RawMessage
	done   httpapi.Imported
}

// MarshalJSON joins the fields of both.
func (c changedFacility) MarshalJSON() ([]byte, error) {
	done, err := json.Marshal(c.done)
	own := strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(string(c.stored)), "}"))
	if err != nil || !strings.HasPrefix(own, "{") || own == "{" {
		return done, err
	}
	return fmt.Appendf(nil, "%s,%s", own, done[1:]), nil
}

// changeFacility is [change] for the one node or scope at path.
func changeFacility(e *cli.Env, f cli.DryRunFlag, path string, request func(*client.Client, *httpapi.Imported) error) error {
	return cli.Call(e, func(cl *client.Client, out *changedFacility) error {
		err := request(cl, &out.done)
		if err == nil && !f.DryRun {
			out.stored = cli.StoredObject(e, cl, path, filepath.Base(path))
		}
		return err
	}, func(t *aligned.Writer, c changedFacility) { showDifferences(t, c.done) })
}
