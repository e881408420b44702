// Package groupfact declares what happens to failover groups: their failures, what keeps them off
// a host, their state transitions, and what they need from an operator.
package groupfact

import (
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// The failures of a group on its host.
var (
	MonitorFailed = fact.Declare(fact.Kind{
		Code: "monitor-failed", Params: "monitor restarts cause",
		English:  "monitor {monitor} failed[ {restarts}][: {cause}]",
		Japanese: "監視 {monitor} が失敗しました[（{restarts}）][: {cause}]",
	})
	StartFailed = fact.Declare(fact.Kind{
		Code: "start-failed", Params: "resource restarts cause",
		English:  "it could not be started[ {restarts}][: {cause}]",
		Japanese: "起動できませんでした[（{restarts}）][: {cause}]",
	})
	AfterRestart = fact.Declare(fact.Kind{
		Code:     "after-restart",
		English:  "after a restart",
		Japanese: "再起動の後",
	})
	AfterRestarts = fact.Declare(fact.Kind{
		Code: "after-restarts", Params: "count",
		English:  "after {count} restarts",
		Japanese: "{count} 回の再起動の後",
	})
	OnHost = fact.Declare(fact.Kind{
		Code: "on-host", Params: "host cause",
		English:  "on host {host}, {cause}",
		Japanese: "ホスト {host} で、{cause}",
	})
	SeeWhy = fact.Declare(fact.Kind{
		Code: "see-group-history", Params: "group",
		English:  "see futago groups why {group}",
		Japanese: "futago groups why {group} で確認してください",
	})
)

// What a host does by itself.
var (
	TargetRestarts = fact.Declare(fact.Kind{
		Code: "target-restarts", Params: "monitor host target cause",
		English:  "monitor {monitor} has failed on host {host}, which restarts {target}: {cause}",
		Japanese: "ホスト {host} で監視 {monitor} が失敗したため、{target} を再起動します: {cause}",
	})
	WholeGroup = fact.Declare(fact.Kind{
		Code:     "whole-group",
		English:  "the whole group",
		Japanese: "グループ全体",
	})
	StartRetried = fact.Declare(fact.Kind{
		Code: "start-retried", Params: "host attempt limit cause",
		English:  "a start has failed on host {host}, which retries it ({attempt} of {limit}): {cause}",
		Japanese: "ホスト {host} で起動に失敗したため、再試行します（{limit} 回中 {attempt} 回目）: {cause}",
	})
	LeaseExpired = fact.Declare(fact.Kind{
		Code:     "lease-expired",
		English:  "the host stopped it, because no leader renewed its lease in time",
		Japanese: "リーダーがリースを期限内に更新しなかったため、ホストが停止しました",
	})
)

// MonitorSaid carries the result of a group's monitor. That of a command quotes the command's output.
func MonitorSaid(g *futago.Group, monitor, text string) *futago.Fact {
	builtIn := slices.ContainsFunc(g.Monitors, func(m futago.GroupMonitor) bool {
		return m.Name == monitor && m.Command == nil && m.Resource == nil
	})
	if builtIn {
		return fact.Sentence(text)
	}
	return OfScript(text)
}

// Failure says what has failed on a host. It comes last in a sentence, because it may be long.
func Failure(g *futago.Group, o futago.GroupOnHost) *futago.Fact {
	var restarts *futago.Fact
	switch {
	case o.Restarts == 1:
		restarts = AfterRestart.New()
	case o.Restarts > 1:
		restarts = AfterRestarts.New(o.Restarts)
	}
	if o.Monitor == "" && o.Ended {
		return ResourceEnded.New(o.Resource, restarts, OfScript(o.Problem))
	}
	if o.Monitor == "" {
		return StartFailed.New(o.Resource, restarts, OfScript(o.Problem))
	}
	return MonitorFailed.New(o.Monitor, restarts, MonitorSaid(g, o.Monitor, o.Problem))
}

// FailedMonitor returns the monitor that a failure names, or "" for another failure.
func FailedMonitor(failure *futago.Fact) string {
	if !fact.Is(failure, MonitorFailed) {
		return ""
	}
	return fact.Arg(failure, "monitor")
}

// What a host notices by itself.
var (
	StrayFound = fact.Declare(fact.Kind{
		Code: "stray-found", Params: "host cause",
		English:  "host {host} runs, or will run, a part of it outside the group's control: {cause}",
		Japanese: "ホスト {host} がその一部をグループの管理外で実行しているか、実行する設定です: {cause}",
	})
	StoppedByForce = fact.Declare(fact.Kind{
		Code: "stopped-by-force", Params: "resource host cause",
		English:  "resource {resource} does not stop on host {host}, which stops it by force: {cause}",
		Japanese: "ホスト {host} でリソース {resource} が停止しないため、強制的に停止します: {cause}",
	})
)
