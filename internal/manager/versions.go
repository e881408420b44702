package manager

import (
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// versions reports members that run different builds, and which to upgrade.
func (j *judgement) versions() {
	var newest clusterversion.Version
	var members []*futago.Fact
	builds := map[string]bool{}
	for _, ms := range j.st.Members {
		if ms.Reachable {
			newest = max(newest, ms.Local.Supports)
			builds[ms.Local.Version] = true
			members = append(members, clusterfact.Build.New(ms.Member, ms.Local.Version))
		}
	}
	for _, ms := range j.st.Members {
		if ms.Reachable && ms.Local.Supports < newest {
			j.find(clusterfact.MixedVersions.New(ms.Member, ms.Local.Supports, newest))
		}
	}
	if len(builds) > 1 {
		j.find(clusterfact.MixedBuilds.New(members))
	}
}
