package configdir

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// exportNamed exports a channel and a node with each name to dir, and returns the variable of each object.
func exportNamed(t *testing.T, dir string, names ...string) map[string]string {
	t.Helper()
	s := section{notify.Channels, notify.Channels.Describe()}
	var text strings.Builder
	var r inventory
	for _, name := range names {
		fmt.Fprintf(&text, "{name: %s, webhook: {url: '********'}}\n---\n", name)
		node, err := yamljson.ReadOne[futago.Node](fmt.Appendf(nil, "{id: %s, snmp: {community: '********'}}", name))
		if err != nil {
			t.Fatal(err)
		}
		r.Nodes = append(r.Nodes, node)
	}
	objects, err := s.parse([]byte(text.String()))
	w := newReferenceWriter()
	w.markNodes(r.Nodes)
	files := map[string]*bytes.Buffer{s.file(): {}, repositoryFile: {}}
	err = errors.Join(err, r.write(files[repositoryFile]), w.markObjects(s, objects), yamljson.Write(files[s.file()], docsOf(objects)))
	variables := map[string]string{}
	for _, v := range w.finish(files, dir) {
		variables[v.Object] = v.Env
	}
	if err := errors.Join(err, writeFiles(dir, files)); err != nil {
		t.Fatal(err)
	}
	return variables
}

func TestAddingAnObjectRenamesNoVariable(t *testing.T) {
	for _, order := range [][]string{{"ops-chat", "ops_chat", "OPS.chat"}, {"ops_chat", "OPS.chat", "ops-chat"}} {
		dir := t.TempDir()
		var before map[string]string
		for n := range order {
			after := exportNamed(t, dir, order[:n+1]...)
			distinct := map[string]bool{}
			for object, name := range after {
				distinct[name] = true
				if before[object] != "" && before[object] != name {
					t.Errorf("adding %s renamed %s to %s", order[n], before[object], name)
				}
			}
			if len(distinct) != 2*(n+1) {
				t.Errorf("objects share a variable: %v", after)
			}
			before = after
		}
	}

	const plain = "SECRET_CHANNELS_OPS_CHAT_WEBHOOK_URL"
	got := exportNamed(t, t.TempDir(), "ops_chat", "ops-chat")
	if got["channels/ops-chat"] != plain || got["channels/ops_chat"] == plain {
		t.Errorf("a new directory has %v", got)
	}
}
