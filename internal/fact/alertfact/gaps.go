package alertfact

import "github.com/futago/futago/internal/fact"

// What missing samples do to the alerts of queries.
var (
	RecoveryAwaited = fact.Declare(fact.Kind{
		Code: "recovery-awaited", Params: "problem cause until",
		English:  "[{problem}; ]the query does not confirm this alert, but {cause}, so it cannot end before {until}",
		Japanese: "[{problem}。]クエリではこのアラートを確認できませんが、{cause}。このため {until} までは終了しません",
	})
	SeriesAwaited = fact.Declare(fact.Kind{
		Code: "series-awaited", Params: "cause until",
		English:  "the query returns no series, but {cause}, so that counts only from {until}",
		Japanese: "クエリは系列を返しませんが、{cause}。このため {until} から判定します",
	})
	LeaderResumed = fact.Declare(fact.Kind{
		Code:     "leader-resumed",
		English:  "the leader has just started or resumed",
		Japanese: "リーダーが起動または再開した直後です",
	})
	SourceResumed = fact.Declare(fact.Kind{
		Code:     "source-resumed",
		English:  "the source of its samples has only just returned",
		Japanese: "サンプルの取得元が復帰した直後です",
	})
	SourceLate = fact.Declare(fact.Kind{
		Code: "source-late", Params: "source",
		English:  "the samples of {source} are late",
		Japanese: "{source} のサンプルが遅れています",
	})
	ScrapeOverdue = fact.Declare(fact.Kind{
		Code: "scrape-overdue", Params: "monitor node",
		English:  "the scrape {monitor} on {node} delivers no samples, so the alert stays open until it does or is removed",
		Japanese: "{node} のスクレイプ {monitor} からサンプルが届いていません。届くか削除されるまでアラートは継続します",
	})
	TargetRemoved = fact.Declare(fact.Kind{
		Code:     "target-removed",
		English:  "its target is no longer scraped",
		Japanese: "ターゲットはスクレイプの対象ではなくなりました",
	})
	SamplesDropped = fact.Declare(fact.Kind{
		Code:     "samples-dropped",
		English:  "samples that the query reads could not be stored, so it has no data until they have left its range",
		See:      "futago series top",
		Japanese: "クエリが読むサンプルを保存できなかったため、その時刻が範囲を外れるまでデータなしになります",
	})
)

// UntilLayout is the format of the argument until.
const UntilLayout = "2006-01-02 15:04:05 MST"
