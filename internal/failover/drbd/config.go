package drbd

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// Handler returns the fence-peer command for DRBD's configuration. The kernel's PATH has no /usr/local/bin.
func Handler() string {
	program, err := exec.LookPath("futago")
	if err != nil {
		program = "/usr/bin/futago"
	}
	return program + " groups fence-peer"
}

// rule is the only safe value of an option. An empty value forbids the option.
type rule struct {
	option, value string
	// section is where the option must be added, or "" if DRBD's default is safe.
	section string
}

func (r rule) line() string { return r.option + " " + r.value + ";" }

// kernelRules are those for options that the kernel holds.
var kernelRules = []rule{
	{option: "protocol", value: "C"},
	{option: "fencing", value: "resource-and-stonith", section: "disk"},
	{option: "on-io-error", value: "detach"},
	{option: "on-congestion", value: "block"},
	{option: "allow-two-primaries", value: "no"},
	{option: "after-sb-0pri", value: "disconnect"},
	{option: "after-sb-1pri", value: "disconnect"},
	{option: "after-sb-2pri", value: "disconnect"},
	{option: "rr-conflict", value: "disconnect"},
}

func (r rule) allows(value string) bool {
	if r.option != "fence-peer" {
		return value == r.value
	}
	words := strings.Fields(strings.Trim(value, `"`))
	if len(words) < 3 || words[1] != "groups" || words[2] != "fence-peer" || strings.ContainsAny(value, ";&|") {
		return false
	}
	_, err := exec.LookPath(words[0])
	return err == nil && filepath.IsAbs(words[0])
}

// section is a top-level section of a configuration.
type section struct {
	// place is FILE:LINE.
	place string
	// options has all values of each option, at any depth.
	options map[string][]string
}

// parseSection reads one section from the output of drbdadm dump or drbdsetup show, which have one statement on a line.
func parseSection(text, heading string) section {
	s := section{options: map[string][]string{}}
	inside := false
	for line := range strings.Lines(text) {
		place, defined := strings.CutPrefix(line, "# defined at ")
		end := strings.LastIndexAny(line, ";{")
		words := strings.Fields(line[:max(end, 0)])
		switch {
		case inside && strings.HasPrefix(line, "}"):
			return s
		case defined:
			s.place = strings.TrimSpace(place)
		case len(words) == 0:
		case inside:
			s.options[words[0]] = append(s.options[words[0]], strings.Join(words[1:], " "))
		default:
			inside = strings.ReplaceAll(strings.Join(words, " "), `"`, "") == heading
		}
	}
	return section{}
}

// commonPlaces are where Debian has the common section.
var commonPlaces = []string{"/etc/drbd.d/global_common.conf:1", "/etc/drbd.conf:1"}

// locate returns FILE:LINE of an option at or after one of the places, or else the first place.
func locate(option string, places ...string) string {
	for _, place := range places {
		file, number, _ := strings.Cut(place, ":")
		first, _ := strconv.Atoi(number)
		text, _ := os.ReadFile(file) // the first place is still a good hint
		for i, line := range strings.Split(string(text), "\n") {
			statements, _, _ := strings.Cut(line, "#")
			if i+1 >= first && strings.Contains(statements, option) {
				return fmt.Sprintf("%s:%d", file, i+1)
			}
		}
	}
	return places[0]
}

// checkFiles returns the first unsafe setting of a resource in the output of drbdadm dump all.
func checkFiles(dump, resource string) *futago.Fact {
	own := parseSection(dump, "resource "+resource)
	common := parseSection(dump, "common")
	if len(slices.Compact(own.options["volume"])) > 1 {
		return groupfact.MirrorVolumes.New(own.place)
	}
	fileRules := []rule{
		{option: "fence-peer", value: `"` + Handler() + `"`, section: "handlers"},
		{option: "become-primary-on"},
		{option: "discard-my-data", value: "no"},
	}
	for _, r := range slices.Concat(kernelRules, fileRules) {
		values := own.options[r.option]
		places := []string{own.place}
		if values == nil {
			values = common.options[r.option]
			places = commonPlaces
		}
		if values == nil && r.section != "" {
			return groupfact.MirrorSettingMissing.New(own.place, r.section, r.line())
		}
		for _, value := range values {
			found := strings.TrimSpace(r.option+" "+value) + ";"
			switch {
			case r.value == "":
				return groupfact.MirrorSettingForbidden.New(locate(r.option, places...), found)
			case !r.allows(value):
				return groupfact.MirrorSettingWrong.New(locate(r.option, places...), found, r.line())
			}
		}
	}
	return nil
}

// checkKernel returns the first unsafe setting in the output of drbdsetup show, which omits defaults.
func checkKernel(show, resource string) *futago.Fact {
	options := parseSection(show, "resource "+resource).options
	attached := options["meta-disk"] != nil
	for _, r := range kernelRules {
		missing := attached && r.section != "" && options[r.option] == nil
		if missing || slices.ContainsFunc(options[r.option], func(value string) bool { return !r.allows(value) }) {
			return groupfact.MirrorNotAdjusted.New(resource, r.line())
		}
	}
	return nil
}

// check returns what makes a resource unsafe, or nil. up says that the kernel has the resource.
func check(ctx context.Context, resource string, up bool) (*futago.Fact, error) {
	status, err := os.ReadFile(procFile)
	if err != nil { // without the module, drbdadm assumes the syntax of DRBD 9
		if _, err := run(ctx, "modprobe", "drbd"); err != nil {
			return nil, err
		}
		if status, err = os.ReadFile(procFile); err != nil {
			return nil, err
		}
	}
	version, _, _ := strings.Cut(strings.TrimPrefix(string(status), "version: "), " ")
	if !strings.HasPrefix(version, "8.4.") {
		return groupfact.MirrorVersion.New(version), nil
	}
	dump, err := run(ctx, "drbdadm", "dump", "all")
	if err == nil && parseSection(dump, "resource "+resource).options == nil {
		dump, err = run(ctx, "drbdadm", "dump", resource) // its error says why the resource is missing
	}
	if err != nil {
		return nil, err
	}
	problem := checkFiles(dump, resource)
	if problem != nil || !up {
		return problem, nil
	}
	show, err := run(ctx, "drbdsetup", "show", resource)
	return checkKernel(show, resource), err
}
