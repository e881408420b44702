package packaging

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// toolsPrelude gives scripts the credentials and the tools of docs/guide/automation.md.
const toolsPrelude = `
	export HOME=$PWD/home FUTAGO_CA=$DATA_A/pki/ca.crt CHAT_URL=http://127.0.0.1:9/hooks/s3cret LC_ALL=C.UTF-8 TF_IN_AUTOMATION=1 TF_CLI_ARGS=-no-color
	export PATH=$(dirname "$MANAGER"):$SOURCE/build/tofu/bin:$PATH TF_VAR_chat_url=$CHAT_URL
	unset TF_CLI_CONFIG_FILE "${!ANSIBLE_@}" {http,https,HTTP,HTTPS}_proxy {HTTP,HTTPS}_PROXY
	export FUTAGO_TOKEN=$(m token create automation --role admin) FUTAGO_API=$MANAGERS
	m() { "$MANAGER" "$@"; }
	play() { ansible-playbook "${@:2}" </dev/null >play.out 2>&1 || true; grep -E "$1" play.out || { cat play.out; false; }; }
	mkdir -p ~/.terraform.d/plugins
	tar -C ~/.terraform.d/plugins -xf "$DIST"/futago-provider_*.tar.gz
`

// newAutomatedSite builds the provider and the collection, and returns a site with the control host c.
func newAutomatedSite(t *testing.T) *site {
	t.Helper()
	s := newSite(t, "c")
	if _, err := os.Stat("../build/tofu/bin/tofu"); err != nil {
		t.Skipf("%v; integration/deps.sh installs it", err)
	}
	dist := t.TempDir()
	shell(t, `packaging/automation.sh collection "$DIST"; packaging/automation.sh provider "$DIST" linux "$(go env GOARCH)"`, "DIST="+dist)
	s.env = append(s.env, "DIST="+dist, "MANAGERS="+s.Lab.Addr("a").String()+":7700,"+s.Lab.Addr("b").String()+":7700")
	return s
}

// guideFile is a block of a guide whose first line names its file.
var guideFile = regexp.MustCompile("(?s)```\\w+\n# ([\\w/.]+\\.\\w+)\n(.*?)```")

func writeGuideFiles(t *testing.T, dir string) {
	t.Helper()
	guide, err := os.ReadFile("../docs/guide/automation.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range guideFile.FindAllStringSubmatch(string(guide), -1) {
		write(t, filepath.Join(dir, block[1]), strings.ReplaceAll(block[2], "https://shop.example.com/", "http://127.0.0.1:9/"))
	}
}

const guideSession = `
	ansible-galaxy collection install "$DIST"/futago-futago-*.tar.gz </dev/null 2>&1 | cat
	is_site() { says 'No changes' m apply site --dry-run --exit-code; }

	: OpenTofu builds the site, and destroys it
	tofu init
	tofu apply -auto-approve | tee tofu.out
	not grep s3cret tofu.out
	is_site
	tofu plan -detailed-exitcode
	m monitor set - <<<'{name: by-hand, on: shop, tcp: {port: 9}}'
	says 'monitor "by-hand" still uses' tofu destroy -auto-approve
	m monitor remove by-hand
	tofu destroy -auto-approve
	not m node show shop

	: so does Ansible
	play 'changed=3 .*failed=0' site.yml --check --diff
	play 'changed=3 .*failed=0' site.yml --diff -vvv
	not grep s3cret play.out
	is_site
	play 'changed=0 .*failed=0' site.yml
	CHAT_URL=http://127.0.0.1:9/another play 'changed=1 .*failed=0' site.yml --check --diff
	grep -F '"********" (changed)' play.out
	is_site
	ansible-inventory -i inventory.futago.yml --graph SITES </dev/null 2>&1 | grep -x '  |--shop'

	: and curl, and apply
	m route remove web && m node remove shop
	sh -e site.sh
	is_site
	m route remove web && m node remove shop
	m apply site
	play 'changed=0 .*failed=0' site.yml --check

	: maintenance around a job that does not end in time
	m job set - <<<'{id: ask, jobs: [{id: j, approval: {question: q}}]}'
	cat >more.yml <<'end'
- hosts: localhost
  gather_facts: false
  tasks:
  - futago.futago.silence: {name: work, nodes: [shop], minutes: 5}
  - futago.futago.info: {path: silences}
    register: silences
    failed_when: silences.data[0].name != "work"
  - futago.futago.job: {unit: ask, timeout: 1}
    register: asked
    failed_when: asked.msg is not search("has not ended")
  - futago.futago.silence: {name: work, state: absent}
  - futago.futago.object:
      kind: monitors
      definition: {name: port, on: shop, description: "{{ 9 }}", disabled: "{{ 'true' }}", tcp: {port: "{{ 9 }}"}}
  - futago.futago.object: {kind: routes, name: absent, state: absent}
end
	play 'ok=6 .*changed=4 .*failed=0' more.yml
	not m silence show work

	: a failed task leaves nothing, a node keeps its monitors, and a token is created once
	cat >last.yml <<'end'
- hosts: localhost
  gather_facts: false
  tasks:
  - futago.futago.node: {id: half, scopes: [HALF], templates: {web-site: {urll: x}}}
    register: half
    failed_when: half.msg is not search("has no parameter")
  - futago.futago.node: {id: shop, state: absent}
    register: kept
    failed_when: kept.msg is not search("still uses node .shop.*or set force")
  - futago.futago.node: {id: shop, state: absent, force: true}
  - futago.futago.object: {kind: tokens, definition: {name: ci, role: viewer}}
    register: logged
    failed_when: logged.msg is not search("no_log")
  - futago.futago.object: {kind: tokens, definition: {name: ci, role: viewer}}
    loop: [first, second]
    register: ci
    no_log: true
    failed_when: (ci.token is defined) != (item == "first")
  - futago.futago.info: {path: whoami, token: "{{ ci.results[0].token }}"}
  - futago.futago.object: {kind: tokens, name: ci, state: absent}
end
	play 'ok=7 .*changed=3 .*failed=0' last.yml -vvv --diff
	not grep fgt_ play.out
	not m scope show HALF
	not m monitor show port
`

// editsSession edits the guide's site as a month would, in each tool and by hand.
const editsSession = `
	ansible-galaxy collection install "$DIST"/futago-futago-*.tar.gz </dev/null 2>&1 | cat
	is_site() { m apply site --dry-run --exit-code; }
	apply() { tofu apply -auto-approve "$@"; }
	tofu init
	apply
	cp main.tf guide

	: a pause ends with the line that began it, and that of an operator stays
	sed -i 's/contains = "Checkout"/&, paused = true/' main.tf
	apply
	says paused m monitor uses shop
	cp guide main.tf
	apply
	says active m monitor uses shop
	m monitor pause web-site shop
	m node set shop --var BY=hand
	apply
	says paused m monitor uses shop
	m monitor resume web-site shop

	: a replacement restores everything, or its plan fails
	apply -replace futago_node.shop
	is_site
	cat >more.tf <<'end'
resource "futago_node" "plain" {
  id       = "plain"
  platform = "other"
}
resource "futago_scope" "listed" {
  id    = "LISTED"
  nodes = [futago_node.plain.id]
}
resource "futago_monitor" "own" {
  name  = "own"
  on    = futago_node.shop.id
  every = "5 min"
  tcp   = { host = "127.0.0.1", port = 9 }
}
resource "futago_job_unit" "u" {
  id   = "u"
  jobs = "[{id: j, on: shop, run: {command: date}, repeat: {times: 3, interval: 5m, until: normal}}]"
}
end
	apply
	tofu plan -detailed-exitcode
	says LISTED tofu plan -replace futago_node.plain
	not tofu plan -replace futago_node.plain
	not tofu plan -replace futago_node.shop
	printf 'resource "futago_template" "app" {\nname = "app"\nmonitors = [{ name = "app-port", tcp = { port = 9 } }]\n}\n' >app.tf
	apply
	m monitor add app plain
	says 'monitor app-port' tofu plan -replace futago_template.app
	not tofu plan -replace futago_template.app
	m monitor drop app plain
	rm app.tf
	apply

	: a plan has the errors of the apply
	cp more.tf valid
	for mistake in 's/port = 9/port = 99999/' 's/5 min/30/'; do
		sed "$mistake" valid >more.tf
		not tofu plan
	done
	printf 'resource "futago_node" "bad" {\nid = "bad node"\nplatform = "other"\n}\n' >more.tf
	says 'Cannot plan the node' tofu plan
	printf 'resource "futago_silence" "s" {\nname = "s"\non = []\nuntil = "2099-01-01T00:00:00Z"\n}\n' >more.tf
	says 'on is empty' tofu plan
	rm more.tf
	apply

	: a channel is renamed and then removed, each in one apply
	sed -i 's/name    = "chat"/name    = "talk"/' main.tf
	apply
	not m channel show chat
	printf 'resource "futago_channel" "b" {\nname = "b"\nwebhook = { url = var.chat_url }\nlifecycle { create_before_destroy = true }\n}\n' >more.tf
	sed -i 's/futago_channel.chat.name/&, futago_channel.b.name/' main.tf
	apply
	rm more.tf
	cp guide main.tf
	apply
	is_site

	: an imported node has its templates and scopes, and new resources need no manager yet
	mkdir other && cd other
	sed '/^variable/,$d' ../guide >main.tf
	printf 'import {\nto = futago_node.shop\nid = "shop"\n}\nimport {\nto = futago_monitor.page\nid = "web-page"\n}\n' >import.tf
	tofu init
	tofu plan -generate-config-out generated.tf >plan.out 2>&1 || true
	grep Checkout generated.tf
	grep '"SITES"' generated.tf
	grep -F 'http.url = "{{node.url}}"' plan.out
	rm generated.tf import.tf
	printf 'resource "terraform_data" "t" {}\nprovider "futago" { token = terraform_data.t.id }\nresource "futago_scope" "s" { id = "S" }\n' >late.tf
	says '2 to add' tofu plan
	cd ..

	: Ansible names what it leaves, and takes the spellings of files
	cat >edits.yml <<'end'
- hosts: localhost
  gather_facts: false
  tasks:
  - futago.futago.node: {id: shop, templates: {web-site: {url: "http://127.0.0.1:9/"}}}
  - futago.futago.node: {id: shop, templates: {web-site: {url: "http://127.0.0.1:9/", contains: null}}}
  - futago.futago.object:
      kind: monitors
      definition: {name: space, on: shop, disabled: yes, disk: {}, thresholds: {free_bytes: {warning: 10GiB}, used_percent: {critical: 95%}}}
  - futago.futago.object: {kind: channel, definition: {name: c}}
    register: kind
    failed_when: kind.msg is not search("did you mean channels")
  - futago.futago.object: {kind: routes, definition: {name: r, chanels: [chat]}}
    register: field
    failed_when: field.msg is not search("did you mean channels")
  - futago.futago.silence: {name: patching, nodes: ["{{ item }}"]}
    loop: [shop, SITES]
  - futago.futago.object: {kind: agents, name: gone, state: absent}
end
	play 'ok=7 .*changed=3 .*failed=0' edits.yml
	grep 'keeps its own contains' play.out
	grep 'ends the silence patching for shop' play.out
	m monitor uses shop | not grep Checkout
	echo 'keyed_groups: [{key: futago_platform, prefix: os}]' >>inventory.futago.yml
	ansible-inventory -i inventory.futago.yml --graph os_other </dev/null 2>&1 | grep -x '  |--shop'

	: each way of the guide still builds its site
	m monitor remove space
	m silence remove patching
	sh -e site.sh
	is_site
	m monitor disable web-page
	not is_site
	m apply site
	play 'changed=0 .*failed=0' site.yml --check --diff
	tofu plan -detailed-exitcode
	tofu destroy -auto-approve
`

// TestAutomationEdits runs the guide's commands on a site that has been edited.
func TestAutomationEdits(t *testing.T) {
	s := newAutomatedSite(t)
	writeGuideFiles(t, s.Lab.Dir())
	s.on("c", toolsPrelude+editsSession)
}

// TestAutomationGuide builds the guide's site in each of its ways.
func TestAutomationGuide(t *testing.T) {
	s := newAutomatedSite(t)
	writeGuideFiles(t, s.Lab.Dir())
	s.on("c", toolsPrelude+guideSession)
}

const providerSession = `
	cp "$SOURCE/packaging/testdata/everykind.tf" .
	for page in "$SOURCE"/packaging/terraform/docs/resources/*.md; do grep -q "^resource \"futago_$(basename "$page" .md)\"" everykind.tf; done
	tofu init

	: the leader is killed during the apply
	tofu apply -auto-approve >apply.out 2>&1 &
	until [ "$(grep -c 'Creation complete' apply.out)" -ge 30 ] || ! kill -0 $!; do sleep 0.05; done 2>/dev/null
	kill -KILL "$LEADER"
	wait $! || { cat apply.out; false; }
	test "$(tofu state list | wc -l)" -ge 100
	not grep -E 'secret[0-9"]' apply.out
	tofu plan -detailed-exitcode

	: what has not changed is no drift, also without a known revision
	m key rotate
	tofu plan -detailed-exitcode

	: edits by hand are
	m node set n3 --var RACK=9
	m monitor drop web-site n4
	m trigger remove t
	m channel set - <<<'{name: c5, webhook: {url: "http://127.0.0.1:9/other"}}'
	tofu plan | tee plan.out
	grep '1 to add, 3 to change, 0 to destroy' plan.out
	not grep -E '^ +- "' plan.out
	tofu apply -auto-approve
	tofu plan -detailed-exitcode

	: a template takes its monitors along
	tofu apply -auto-approve -var port=10
	says 'port: 10' m monitor show t-port
	tofu apply -auto-approve

	: an import has no difference, and an existing object is not replaced
	tofu state rm futago_job_unit.u 'futago_monitor.m[0]' 'futago_node.n[5]'
	says 'exists already' tofu apply -auto-approve
	tofu import futago_job_unit.u u
	tofu import 'futago_monitor.m[0]' m0
	tofu import 'futago_node.n[5]' n5
	tofu plan | tee plan.out
	not grep -E '^ +- "' plan.out
	tofu plan -detailed-exitcode

	m destination remove d --force # it has been failing, so its backlog keeps it
	tofu destroy -auto-approve
	test -z "$(tofu state list)"
	not m node show n0
	not m job show u
	not m monitor show t-port
	not m scope show t
`

// TestProvider applies objects of every kind at OpenTofu's default parallelism.
func TestProvider(t *testing.T) {
	s := newAutomatedSite(t)
	leader, err := s.Manager(s.Leader())
	if err != nil {
		t.Fatal(err)
	}
	s.env = append(s.env, "LEADER="+strconv.Itoa(leader))
	s.on("c", toolsPrelude+providerSession)
}
