package clusterfact

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// The findings that say where a fault lies, in few words.
var (
	NetworkFaulty = fact.Declare(fact.Kind{
		Code: "network-faulty", Params: "member",
		English:  "the network of host {member} is faulty",
		Japanese: "ホスト {member} のネットワークに障害があります",
	})
	DiskFaulty = fact.Declare(fact.Kind{
		Code: "disk-faulty", Params: "member",
		English:  "the disk of host {member} is faulty or slow",
		Japanese: "ホスト {member} のディスクに障害または遅延があります",
	})
	NamesFaulty = fact.Declare(fact.Kind{
		Code: "names-faulty", Params: "member",
		English:  "host {member} cannot resolve names",
		Japanese: "ホスト {member} は名前を解決できません",
	})
	// SharedFault replaces the findings above for a check that fails on both hosts.
	SharedFault = fact.Declare(fact.Kind{
		Code: "shared-fault", Params: "check cause",
		English:  "check {check} fails on both hosts: {cause}",
		Japanese: "両方のホストでチェック {check} が失敗しています: {cause}",
	})
	// UnhealthyLeader stands while the checks may not move the leadership, or cannot.
	UnhealthyLeader = fact.Declare(fact.Kind{
		Code: "unhealthy-leader", Params: "member peer",
		English:        "manager {member} still leads although its host is unhealthy, so clients may not be served",
		Advice:         "run futago switch: the host of {peer} is healthy",
		Japanese:       "ホストに異常がありますがマネージャー {member} がリーダーのままのため、クライアントにサービスを提供できていない可能性があります",
		JapaneseAdvice: "futago switch を実行してください。{peer} のホストは正常です",
	})
	// UnhealthyStandby refuses a switchover.
	UnhealthyStandby = fact.Declare(fact.Kind{
		Code: "unhealthy-standby", Params: "member",
		English:        "the host of manager {member} fails a health check, so it does not get the leadership",
		Advice:         "see futago status, and repair that host first",
		Japanese:       "マネージャー {member} のホストはヘルスチェックに失敗しているため、リーダーにはできません",
		JapaneseAdvice: "futago status を確認し、先にそのホストを修復してください",
	})
	ContinuedAlone = fact.Declare(fact.Kind{
		Code: "continued-alone", Params: "holder",
		English:        "manager {holder} has continued alone",
		Advice:         "only manager {holder} has the latest data; see futago status there, and repair the network between them, or start it; if its host is lost, run futago recover here",
		Japanese:       "マネージャー {holder} は単独で動作を継続しました",
		JapaneseAdvice: "最新のデータはマネージャー {holder} だけが持っています。そちらで futago status を確認し、ホスト間のネットワークを修復するか、起動してください。そのホストが失われた場合は、ここで futago recover を実行してください",
	})
	ManagersApart = fact.Declare(fact.Kind{
		Code: "managers-apart", Params: "member cause",
		English:        "manager {member} runs, but does not answer",
		Advice:         "check the firewalls and the MTU between the hosts ({cause})",
		Japanese:       "マネージャー {member} は稼働していますが、応答しません",
		JapaneseAdvice: "ホスト間のファイアウォールと MTU を確認してください（{cause}）",
	})
	// OutOfReach replaces [ManagerSilent] on a host whose own network is faulty.
	OutOfReach = fact.Declare(fact.Kind{
		Code: "out-of-reach", Params: "member",
		English:        "manager {member} does not answer, and may be serving",
		Advice:         "repair the network of this host first",
		Japanese:       "マネージャー {member} は応答しませんが、サービスを提供している可能性があります",
		JapaneseAdvice: "先にこのホストのネットワークを修復してください",
	})
	HostReset = fact.Declare(fact.Kind{
		Code: "host-reset", Params: "member at down cause",
		English:        "Futago reset host {member} at {at} UTC, and it was down for {down}: {cause}",
		Advice:         "see futago groups why",
		Japanese:       "Futago は {at} UTC にホスト {member} をリセットし、ホストは {down} 停止しました: {cause}",
		JapaneseAdvice: "futago groups why を参照してください",
	})
)

// Sick returns the finding that a host's look at itself has led to, or nil. That of the reporting host comes first.
func Sick(st *futago.ClusterStatus) *futago.Fact {
	return First(st, NetworkFaulty, DiskFaulty, NamesFaulty)
}

// Diagnosis returns the finding that says where the fault lies, or nil. A host suspects itself before its peer.
func Diagnosis(st *futago.ClusterStatus) *futago.Fact {
	for _, f := range []*futago.Fact{Sick(st), First(st, ContinuedAlone), First(st, ManagersApart, ManagerSilent)} {
		if f != nil {
			return f
		}
	}
	if st.Redundancy == futago.RedundancySurvivesOne { // a shared fault explains nothing worse
		return First(st, SharedFault)
	}
	return nil
}
