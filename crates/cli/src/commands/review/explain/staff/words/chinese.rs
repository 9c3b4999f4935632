//! The words in Chinese.

use std::iter;
use std::str::FromStr;

use interlock_client::view::{ActivityView, Hint, SeenView};
use interlock_record::{Measure, Reason, Severity, Span};
use jiff::tz::TimeZone;

use super::{Act, Next, Titles, Words, minute, number_and_unit};

#[derive(Debug)]
pub(super) struct Chinese;

const TITLES: Titles = Titles {
    flags: "关于此人的标记",
    no_flags: "没有关于此人的标记",
    flag_columns: ["标记", "机构", "原因", "程度", "发生日期"],
    case: "案件编号",
    points: "各项标记的风险分（越高风险越大）",
    point_columns: ["标记", "措施上限", "风险分", "计算"],
    rules: "各级措施的条件（现有/需要）",
    rule_columns: ["措施", "风险分", "独立机构", "保持分", "结果"],
    peers: "同业已执行",
    activity_columns: ["措施", "统计", "期间", "机构数", "触发数", "有效至"],
    changes: "联盟决定的变化",
    no_changes: "联盟从未对此人作出决定",
    change_columns: ["时间", "原措施", "新措施", "", "依据"],
    planned: "预计",
    local: "本机构的人工处理",
    ids: "编号（供其他命令使用，例如 interlock dispute open）",
    borrower: "借款人",
};

impl Words for Chinese {
    fn titles(&self) -> &'static Titles {
        &TITLES
    }

    fn measure<'a>(&self, name: &'a str) -> &'a str {
        term(name, Measure::chinese)
    }

    fn reason<'a>(&self, name: &'a str) -> &'a str {
        term(name, Reason::chinese)
    }

    fn severity<'a>(&self, name: &'a str) -> &'a str {
        term(name, Severity::chinese)
    }

    fn applies(&self, measure: &str, at: Option<String>, how: Option<String>) -> String {
        let at = at.map(|at| format!("{at} 时，")).unwrap_or_default();
        let how = how.map(|how| format!("（{how}）")).unwrap_or_default();
        format!("{at}本机构执行：{}{how}", self.measure(measure))
    }

    fn because(&self, because: &str, decided: &str) -> Option<String> {
        let decided = self.measure(decided);
        Some(match because {
            "DECIDED" | "UNSPECIFIED" => return None,
            "CONFIRMED" => "已人工确认".to_owned(),
            "WAITS" => format!("{decided}待人工确认"),
            "REFUSED" => format!("{decided}未获人工确认"),
            "EXEMPTED" => "本机构放宽，不影响其他机构".to_owned(),
            "OVERRIDDEN" => "人工调整，不影响其他机构".to_owned(),
            "SIMULATED" => "试运行，不执行任何措施".to_owned(),
            "GROUP" => "客户分组的上限".to_owned(),
            newer => newer.to_owned(),
        })
    }

    fn period(&self, since: Option<String>, until: Option<(String, Next)>) -> String {
        let since = since.map(|since| format!("自 {since} 起；")).unwrap_or_default();
        let Some((until, next)) = until else {
            return format!("时间：{since}没有自动变化的日期");
        };
        let next = match next {
            Next::Lifted => "解除".to_owned(),
            Next::To(measure) => format!("转为{}", self.measure(&measure.name())),
            Next::RunsOut => "到期".to_owned(),
            Next::Changes => "将有变化".to_owned(),
        };
        format!("时间：{since}如无新情况，{until} {next}")
    }

    fn reported(&self, reason: &str, issuers: &[&str]) -> String {
        let reason = self.reason(reason);
        if issuers.is_empty() {
            return reason.to_owned();
        }
        format!("{reason}（{}）", issuers.join("，"))
    }

    fn borrowing(&self, rule: &ActivityView) -> String {
        let (within, counted) = (self.span(rule.within), rule.counted);
        match &*rule.kind.name() {
            "GRANTED" => format!("{within}内 {counted} 家机构的贷款尚未结清"),
            _ => format!("{within}内向 {counted} 家机构申请贷款"),
        }
    }

    fn reasons(&self, reasons: &[String]) -> String {
        format!("原因：{}", reasons.join("；"))
    }

    fn caution(&self, _reason: &str) -> Option<&'static str> {
        // The names themselves are chosen so that nobody misreads them.
        None
    }

    fn consortium(
        &self,
        announced: &str,
        since: Option<String>,
        in_force: Option<(&str, Option<String>)>,
    ) -> String {
        let since = since.map(|since| format!("，自 {since} 起")).unwrap_or_default();
        let announced = self.measure(announced);
        let Some((effective, until)) = in_force else {
            return format!("联盟决定：{announced}{since}");
        };
        let until = until.map(|until| format!("，{until} 变化")).unwrap_or_default();
        let effective = self.measure(effective);
        format!("联盟决定：{announced}，尚未生效；目前生效：{effective}{until}")
    }

    fn earlier(&self, measure: &str, since: Option<String>, until: &str, because: &str) -> String {
        let since = since.map(|since| format!("{since} ")).unwrap_or_default();
        let why = match because {
            "RAN_OUT" => "标记已过期或衰减",
            "REPLACED" => "标记已更新",
            "CURED" => "信息已核实",
            "REPAID" => "欠款已还清",
            "WITHDRAWN" | "UNSPECIFIED" => "标记已撤回",
            "DISPUTED" => "异议处理中",
            "UNANSWERED" => "异议逾期未答复",
            "RECALLED" => "标记已批量撤回",
            "MISTAKE" => "标记有误，已撤回",
            "UPHELD" => "异议成立",
            newer => newer,
        };
        format!("此前：{}，{since}至 {until}；结束原因：{why}", self.measure(measure))
    }

    fn hint(&self, hint: &Hint, zone: &TimeZone) -> Option<String> {
        Some(match hint {
            Hint::NotYetInForce { .. }
            | Hint::Waits { .. }
            | Hint::Refused { .. }
            | Hint::Exempted { .. }
            | Hint::Overridden { .. } => return None,
            Hint::OwnDecision { announced, effective } => {
                let (announced, effective) = (announced.name(), effective.name());
                let (announced, effective) = (self.measure(&announced), self.measure(&effective));
                format!(
                    "本机构自己得出的决定是{announced}（目前生效：{effective}）：本机构不对外共享的标记也计入，同业中不含本机构"
                )
            }
            Hint::Simulated => "本节点处于试运行，不执行任何措施".to_owned(),
            Hint::WouldApply { measure } => {
                format!("如果不是试运行，将执行{}", self.measure(&measure.name()))
            }
            Hint::Disputed { flag, issuer, deadline } => {
                let deadline = minute(*deadline, zone);
                format!("标记 {flag} 有异议：{issuer} 须在 {deadline} 前答复，否则该标记失效")
            }
            Hint::CountOnce { issuer, reason, flags } => {
                let reason = self.reason(&reason.name()).to_owned();
                format!("{issuer} 有 {flags} 个“{reason}”标记：只计风险分最高的一个")
            }
            Hint::Held { flags } => {
                format!("{flags} 个标记超出配额，被暂扣；足够多的机构接受后才计分")
            }
            Hint::Unheard { members } => {
                let members = members.join("、");
                format!("本节点的数据可能不是最新：近期没有收到 {members} 的消息")
            }
            Hint::UnreadableCharter(charter) => {
                let version = charter.version;
                format!("本节点的程序无法读取章程第 {version} 版，升级之前收不到新记录")
            }
            Hint::MissingStatements { count } => {
                format!("本节点仍在获取 {count} 条内容，统计到的机构数可能偏低")
            }
        })
    }

    fn note(&self, text: &str) -> String {
        format!("注意：{text}")
    }

    fn product(&self, base: u64, percentages: [u32; 4]) -> String {
        let factors = ["机构把握", "机构权重", "衰减后", "好转后"].into_iter().zip(percentages);
        let factors = factors.filter(|(_, percent)| *percent != 100);
        let factors = factors.map(|(name, percent)| format!("{name} {percent}%"));
        let product: Vec<String> = iter::once(format!("基础分 {base}")).chain(factors).collect();
        product.join(" × ")
    }

    fn uncounted(&self, standing: &str) -> Option<String> {
        let why = match standing {
            "COUNTS" => return None,
            "NOT_YET" => "尚未到时间",
            "EXPIRED" => "已过期",
            "TAKEN_BACK" => "已撤回",
            "REPLACED" => "已被新标记取代",
            "SETTLED" => "异议已有结论",
            "ECHO" => "转引其他标记",
            "HELD" => "超出配额，暂扣",
            "REASON_UNNAMED" => "策略中没有此原因",
            "NOT_PROPAGATED" => "此原因不对外共享",
            newer => newer,
        };
        Some(format!("不计分：{why}"))
    }

    fn result(&self, missing: Option<(u64, u64, Option<String>)>, is_kept: bool) -> String {
        let Some((points, issuers, peers)) = missing else { return "已达到".to_owned() };
        let missing = [
            (points > 0).then(|| format!("{points} 分")),
            (issuers > 0).then(|| format!("{issuers} 家独立机构")),
            peers.map(|peers| format!("{peers} 的同业")),
        ];
        let missing: Vec<String> = missing.into_iter().flatten().collect();
        let kept = if is_kept { "（如已采取，则保持）" } else { "" };
        format!("还差 {}{kept}", missing.join("、"))
    }

    fn seen(&self, seen: &SeenView) -> String {
        let SeenView { lenders, within, loans } = *seen;
        format!("近期申请：{}内向 {lenders} 家机构申请，在贷 {loans} 笔", self.span(within))
    }

    fn activity<'a>(&self, kind: &'a str) -> &'a str {
        match kind {
            "APPLIED" => "申请",
            "GRANTED" => "放款",
            newer => newer,
        }
    }

    fn span(&self, span: Span) -> String {
        let (number, unit) = number_and_unit(span);
        let unit = match unit.as_str() {
            "d" => "天",
            "h" => "小时",
            "m" => "分钟",
            "s" => "秒",
            finer => finer,
        };
        format!("{number} {unit}")
    }

    fn flag(&self, number: usize) -> String {
        format!("标记 {number}")
    }

    fn grounds(&self, mut flags: Vec<String>, activities: u32) -> String {
        if activities > 0 {
            flags.push(format!("{activities} 次申请或放款"));
        }
        flags.join("、")
    }

    fn act(&self, act: &Act<'_>) -> String {
        let Act { kind, until, by, why, audit, .. } = act;
        let measure = self.measure(act.measure);
        let what = match *kind {
            "EXEMPTION" => format!("本机构放宽：最高{measure}"),
            "OVERRIDE" => format!("人工调整：{measure}"),
            "CONFIRMATION" => format!("确认{measure}"),
            "REFUSAL" => format!("不同意{measure}"),
            newer => format!("{newer}：{measure}"),
        };
        let until = until.as_ref().map(|until| format!("，至 {until} 止")).unwrap_or_default();
        format!("{what}{until}；{by}：{why}（审计日志第 {audit} 条）")
    }

    fn as_of(&self, at: &str, zone: Option<String>) -> String {
        let zone = zone.map(|zone| format!("（{zone} 时间）")).unwrap_or_default();
        format!("数据截至 {at}{zone}")
    }

    fn wrong_clock(&self, clock: &str) -> String {
        format!("本节点时钟有误（{clock}）：可能缺少某项措施，或某项措施已经结束")
    }
}

/// A term of the protocol; one that only a newer node knows stays as it is.
fn term<T: FromStr>(name: &str, chinese: fn(T) -> &'static str) -> &str {
    name.parse().map_or(name, chinese)
}
