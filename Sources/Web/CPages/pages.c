// Written by embed-pages: the files of the pages, as parts of the program.

#include "CPages.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char descriptions[] = {
#embed "../../Documentation/Reference/API/descriptions.txt"
};

const unsigned char *holdfast_descriptions(size_t *size) {
    *size = sizeof descriptions;
    return descriptions;
}

static const unsigned char page_0[] = {
#embed "../buyer/about.js"
};

static const unsigned char page_1[] = {
#embed "../buyer/app.js"
};

static const unsigned char page_2[] = {
#embed "../buyer/basket.js"
};

static const unsigned char page_3[] = {
#embed "../buyer/browser.js"
};

static const unsigned char page_4[] = {
#embed "../buyer/changes.js"
};

static const unsigned char page_5[] = {
#embed "../buyer/choice.js"
};

static const unsigned char page_6[] = {
#embed "../buyer/clock.js"
};

static const unsigned char page_7[] = {
#embed "../buyer/colour.js"
};

static const unsigned char page_8[] = {
#embed "../buyer/embed.js"
};

static const unsigned char page_9[] = {
#embed "../buyer/event.js"
};

static const unsigned char page_10[] = {
#embed "../buyer/first.js"
};

static const unsigned char page_11[] = {
#embed "../buyer/frame.css"
};

static const unsigned char page_12[] = {
#embed "../buyer/frame.html"
};

static const unsigned char page_13[] = {
#embed "../buyer/frame.js"
};

static const unsigned char page_14[] = {
#embed "../buyer/geometry.js"
};

static const unsigned char page_15[] = {
#embed "../buyer/gestures.js"
};

static const unsigned char page_16[] = {
#embed "../buyer/hall.js"
};

static const unsigned char page_17[] = {
#embed "../buyer/holder.js"
};

static const unsigned char page_18[] = {
#embed "../buyer/home.js"
};

static const unsigned char page_19[] = {
#embed "../buyer/identity.js"
};

static const unsigned char page_20[] = {
#embed "../buyer/index.html"
};

static const unsigned char page_21[] = {
#embed "../buyer/language.js"
};

static const unsigned char page_22[] = {
#embed "../buyer/lettering.js"
};

static const unsigned char page_23[] = {
#embed "../buyer/list.js"
};

static const unsigned char page_24[] = {
#embed "../buyer/map.js"
};

static const unsigned char page_25[] = {
#embed "../buyer/memory.js"
};

static const unsigned char page_26[] = {
#embed "../buyer/news.js"
};

static const unsigned char page_27[] = {
#embed "../buyer/offers.js"
};

static const unsigned char page_28[] = {
#embed "../buyer/offline.js"
};

static const unsigned char page_29[] = {
#embed "../buyer/order.js"
};

static const unsigned char page_30[] = {
#embed "../buyer/orphans.js"
};

static const unsigned char page_31[] = {
#embed "../buyer/paint.js"
};

static const unsigned char page_32[] = {
#embed "../buyer/picker.js"
};

static const unsigned char page_33[] = {
#embed "../buyer/plan.js"
};

static const unsigned char page_34[] = {
#embed "../buyer/play.js"
};

static const unsigned char page_35[] = {
#embed "../buyer/presale.js"
};

static const unsigned char page_36[] = {
#embed "../buyer/prices.js"
};

static const unsigned char page_37[] = {
#embed "../buyer/progress.js"
};

static const unsigned char page_38[] = {
#embed "../buyer/purchase.js"
};

static const unsigned char page_39[] = {
#embed "../buyer/qr.js"
};

static const unsigned char page_40[] = {
#embed "../buyer/queue.js"
};

static const unsigned char page_41[] = {
#embed "../buyer/reach.js"
};

static const unsigned char page_42[] = {
#embed "../buyer/resend.js"
};

static const unsigned char page_43[] = {
#embed "../buyer/sale.js"
};

static const unsigned char page_44[] = {
#embed "../buyer/seats.js"
};

static const unsigned char page_45[] = {
#embed "../buyer/selection.js"
};

static const unsigned char page_46[] = {
#embed "../buyer/shelf.js"
};

static const unsigned char page_47[] = {
#embed "../buyer/shop.css"
};

static const unsigned char page_48[] = {
#embed "../buyer/shop.js"
};

static const unsigned char page_49[] = {
#embed "../buyer/signs.js"
};

static const unsigned char page_50[] = {
#embed "../buyer/strings.de.js"
};

static const unsigned char page_51[] = {
#embed "../buyer/strings.en.js"
};

static const unsigned char page_52[] = {
#embed "../buyer/strings.es.js"
};

static const unsigned char page_53[] = {
#embed "../buyer/strings.fr.js"
};

static const unsigned char page_54[] = {
#embed "../buyer/strings.it.js"
};

static const unsigned char page_55[] = {
#embed "../buyer/style.css"
};

static const unsigned char page_56[] = {
#embed "../buyer/switcher.js"
};

static const unsigned char page_57[] = {
#embed "../buyer/theme.js"
};

static const unsigned char page_58[] = {
#embed "../buyer/ticket.js"
};

static const unsigned char page_59[] = {
#embed "../buyer/trouble.js"
};

static const unsigned char page_60[] = {
#embed "../buyer/unpaid.js"
};

static const unsigned char page_61[] = {
#embed "../buyer/venue.js"
};

static const unsigned char page_62[] = {
#embed "../buyer/wish.js"
};

static const unsigned char page_63[] = {
#embed "../buyer/wishes.js"
};

static const unsigned char page_64[] = {
#embed "../buyer/words.js"
};

static const unsigned char page_65[] = {
#embed "../buyer/worker.js"
};

static const unsigned char page_66[] = {
#embed "../common/address.js"
};

static const unsigned char page_67[] = {
#embed "../common/api.js"
};

static const unsigned char page_68[] = {
#embed "../common/dom.js"
};

static const unsigned char page_69[] = {
#embed "../common/files.js"
};

static const unsigned char page_70[] = {
#embed "../common/grouping.js"
};

static const unsigned char page_71[] = {
#embed "../common/groups.js"
};

static const unsigned char page_72[] = {
#embed "../common/halls.js"
};

static const unsigned char page_73[] = {
#embed "../common/health.js"
};

static const unsigned char page_74[] = {
#embed "../common/presses.js"
};

static const unsigned char page_75[] = {
#embed "../common/progress.js"
};

static const unsigned char page_76[] = {
#embed "../common/times.js"
};

static const unsigned char page_77[] = {
#embed "../common/trial.js"
};

static const unsigned char page_78[] = {
#embed "../demo/earnest.svg"
};

static const unsigned char page_79[] = {
#embed "../demo/ghosts.svg"
};

static const unsigned char page_80[] = {
#embed "../demo/logo.svg"
};

static const unsigned char page_81[] = {
#embed "../demo/snow-queen.svg"
};

static const unsigned char page_82[] = {
#embed "../demo/tempest.svg"
};

static const unsigned char page_83[] = {
#embed "../demo/terms.txt"
};

static const unsigned char page_84[] = {
#embed "../door/app.js"
};

static const unsigned char page_85[] = {
#embed "../door/camera.js"
};

static const unsigned char page_86[] = {
#embed "../door/decoder.js"
};

static const unsigned char page_87[] = {
#embed "../door/entry.js"
};

static const unsigned char page_88[] = {
#embed "../door/gate.js"
};

static const unsigned char page_89[] = {
#embed "../door/guests.js"
};

static const unsigned char page_90[] = {
#embed "../door/index.html"
};

static const unsigned char page_91[] = {
#embed "../door/keyboard.js"
};

static const unsigned char page_92[] = {
#embed "../door/party.js"
};

static const unsigned char page_93[] = {
#embed "../door/scanner.js"
};

static const unsigned char page_94[] = {
#embed "../door/session.js"
};

static const unsigned char page_95[] = {
#embed "../door/setup.js"
};

static const unsigned char page_96[] = {
#embed "../door/store.js"
};

static const unsigned char page_97[] = {
#embed "../door/style.css"
};

static const unsigned char page_98[] = {
#embed "../door/sync.js"
};

static const unsigned char page_99[] = {
#embed "../door/verdict.js"
};

static const unsigned char page_100[] = {
#embed "../door/words.js"
};

static const unsigned char page_101[] = {
#embed "../door/worker.js"
};

static const unsigned char page_102[] = {
#embed "../editor/board.js"
};

static const unsigned char page_103[] = {
#embed "../editor/controls.js"
};

static const unsigned char page_104[] = {
#embed "../editor/desk.js"
};

static const unsigned char page_105[] = {
#embed "../editor/dialogs.js"
};

static const unsigned char page_106[] = {
#embed "../editor/editor.js"
};

static const unsigned char page_107[] = {
#embed "../editor/edits.js"
};

static const unsigned char page_108[] = {
#embed "../editor/faults.js"
};

static const unsigned char page_109[] = {
#embed "../editor/geometry.js"
};

static const unsigned char page_110[] = {
#embed "../editor/hall.js"
};

static const unsigned char page_111[] = {
#embed "../editor/handles.js"
};

static const unsigned char page_112[] = {
#embed "../editor/keys.js"
};

static const unsigned char page_113[] = {
#embed "../editor/layout.js"
};

static const unsigned char page_114[] = {
#embed "../editor/numbering.js"
};

static const unsigned char page_115[] = {
#embed "../editor/paint.js"
};

static const unsigned char page_116[] = {
#embed "../editor/panel.js"
};

static const unsigned char page_117[] = {
#embed "../editor/parts.js"
};

static const unsigned char page_118[] = {
#embed "../editor/picking.js"
};

static const unsigned char page_119[] = {
#embed "../editor/reading.js"
};

static const unsigned char page_120[] = {
#embed "../editor/saving.js"
};

static const unsigned char page_121[] = {
#embed "../editor/style.css"
};

static const unsigned char page_122[] = {
#embed "../editor/writing.js"
};

static const unsigned char page_123[] = {
#embed "../operator/app.js"
};

static const unsigned char page_124[] = {
#embed "../operator/ask.js"
};

static const unsigned char page_125[] = {
#embed "../operator/audit.js"
};

static const unsigned char page_126[] = {
#embed "../operator/charts.js"
};

static const unsigned char page_127[] = {
#embed "../operator/crowd.js"
};

static const unsigned char page_128[] = {
#embed "../operator/day.js"
};

static const unsigned char page_129[] = {
#embed "../operator/drill.js"
};

static const unsigned char page_130[] = {
#embed "../operator/event.js"
};

static const unsigned char page_131[] = {
#embed "../operator/group.js"
};

static const unsigned char page_132[] = {
#embed "../operator/hall.js"
};

static const unsigned char page_133[] = {
#embed "../operator/history.js"
};

static const unsigned char page_134[] = {
#embed "../operator/index.html"
};

static const unsigned char page_135[] = {
#embed "../operator/live.js"
};

static const unsigned char page_136[] = {
#embed "../operator/members.js"
};

static const unsigned char page_137[] = {
#embed "../operator/metrics.js"
};

static const unsigned char page_138[] = {
#embed "../operator/minutes.js"
};

static const unsigned char page_139[] = {
#embed "../operator/nodes.js"
};

static const unsigned char page_140[] = {
#embed "../operator/overview.js"
};

static const unsigned char page_141[] = {
#embed "../operator/queue.js"
};

static const unsigned char page_142[] = {
#embed "../operator/rates.js"
};

static const unsigned char page_143[] = {
#embed "../operator/runbook.js"
};

static const unsigned char page_144[] = {
#embed "../../Documentation/Operations/Runbook/Backups.md"
,
#embed "../../Documentation/Operations/Runbook/Cluster.md"
,
#embed "../../Documentation/Operations/Runbook/Inspection.md"
,
#embed "../../Documentation/Operations/Runbook/Maintenance.md"
,
#embed "../../Documentation/Operations/Runbook/Monitoring.md"
,
#embed "../../Documentation/Operations/Runbook/Payments.md"
,
#embed "../../Documentation/Operations/Runbook/README.md"
,
#embed "../../Documentation/Operations/Runbook/Restore.md"
,
#embed "../../Documentation/Operations/Runbook/Sale.md"
,
#embed "../../Documentation/Operations/Runbook/Storage.md"
,
#embed "../../Documentation/Operations/Runbook/Upgrade.md"
};

static const unsigned char page_145[] = {
#embed "../operator/session.js"
};

static const unsigned char page_146[] = {
#embed "../operator/strings.de.js"
};

static const unsigned char page_147[] = {
#embed "../operator/strings.en.js"
};

static const unsigned char page_148[] = {
#embed "../operator/style.css"
};

static const unsigned char page_149[] = {
#embed "../operator/tally.js"
};

static const unsigned char page_150[] = {
#embed "../operator/trial.js"
};

static const unsigned char page_151[] = {
#embed "../operator/verdict.js"
};

static const unsigned char page_152[] = {
#embed "../operator/watch.js"
};

static const unsigned char page_153[] = {
#embed "../operator/words.js"
};

static const unsigned char page_154[] = {
#embed "../organizer/admissions.js"
};

static const unsigned char page_155[] = {
#embed "../organizer/allotments.js"
};

static const unsigned char page_156[] = {
#embed "../organizer/amounts.js"
};

static const unsigned char page_157[] = {
#embed "../organizer/app.js"
};

static const unsigned char page_158[] = {
#embed "../organizer/basket.js"
};

static const unsigned char page_159[] = {
#embed "../organizer/booking.js"
};

static const unsigned char page_160[] = {
#embed "../organizer/cancel.js"
};

static const unsigned char page_161[] = {
#embed "../organizer/cashiers.js"
};

static const unsigned char page_162[] = {
#embed "../organizer/categories.js"
};

static const unsigned char page_163[] = {
#embed "../organizer/change.js"
};

static const unsigned char page_164[] = {
#embed "../organizer/checkout.js"
};

static const unsigned char page_165[] = {
#embed "../organizer/contacts.js"
};

static const unsigned char page_166[] = {
#embed "../organizer/controls.js"
};

static const unsigned char page_167[] = {
#embed "../organizer/corrections.js"
};

static const unsigned char page_168[] = {
#embed "../organizer/counter.js"
};

static const unsigned char page_169[] = {
#embed "../organizer/details.js"
};

static const unsigned char page_170[] = {
#embed "../organizer/doubts.js"
};

static const unsigned char page_171[] = {
#embed "../organizer/downloads.js"
};

static const unsigned char page_172[] = {
#embed "../organizer/fields.js"
};

static const unsigned char page_173[] = {
#embed "../organizer/figures.js"
};

static const unsigned char page_174[] = {
#embed "../organizer/finding.js"
};

static const unsigned char page_175[] = {
#embed "../organizer/growth.js"
};

static const unsigned char page_176[] = {
#embed "../organizer/halls.js"
};

static const unsigned char page_177[] = {
#embed "../organizer/holding.js"
};

static const unsigned char page_178[] = {
#embed "../organizer/holds.js"
};

static const unsigned char page_179[] = {
#embed "../organizer/hours.js"
};

static const unsigned char page_180[] = {
#embed "../organizer/index.html"
};

static const unsigned char page_181[] = {
#embed "../organizer/ledger.js"
};

static const unsigned char page_182[] = {
#embed "../organizer/lines.js"
};

static const unsigned char page_183[] = {
#embed "../organizer/lists.js"
};

static const unsigned char page_184[] = {
#embed "../organizer/newshow.js"
};

static const unsigned char page_185[] = {
#embed "../organizer/order.js"
};

static const unsigned char page_186[] = {
#embed "../organizer/orders.js"
};

static const unsigned char page_187[] = {
#embed "../organizer/payouts.js"
};

static const unsigned char page_188[] = {
#embed "../organizer/pictures.js"
};

static const unsigned char page_189[] = {
#embed "../organizer/presales.js"
};

static const unsigned char page_190[] = {
#embed "../organizer/pricecheck.js"
};

static const unsigned char page_191[] = {
#embed "../organizer/prices.js"
};

static const unsigned char page_192[] = {
#embed "../organizer/problems.js"
};

static const unsigned char page_193[] = {
#embed "../organizer/queue.js"
};

static const unsigned char page_194[] = {
#embed "../organizer/reseating.js"
};

static const unsigned char page_195[] = {
#embed "../organizer/reservations.js"
};

static const unsigned char page_196[] = {
#embed "../organizer/run.js"
};

static const unsigned char page_197[] = {
#embed "../organizer/runchanges.js"
};

static const unsigned char page_198[] = {
#embed "../organizer/runlists.js"
};

static const unsigned char page_199[] = {
#embed "../organizer/sale.js"
};

static const unsigned char page_200[] = {
#embed "../organizer/sales.js"
};

static const unsigned char page_201[] = {
#embed "../organizer/saving.js"
};

static const unsigned char page_202[] = {
#embed "../organizer/search.js"
};

static const unsigned char page_203[] = {
#embed "../organizer/season.js"
};

static const unsigned char page_204[] = {
#embed "../organizer/seating.js"
};

static const unsigned char page_205[] = {
#embed "../organizer/seatkeys.js"
};

static const unsigned char page_206[] = {
#embed "../organizer/seatprices.js"
};

static const unsigned char page_207[] = {
#embed "../organizer/session.js"
};

static const unsigned char page_208[] = {
#embed "../organizer/shop.js"
};

static const unsigned char page_209[] = {
#embed "../organizer/show.js"
};

static const unsigned char page_210[] = {
#embed "../organizer/shows.js"
};

static const unsigned char page_211[] = {
#embed "../organizer/signin.js"
};

static const unsigned char page_212[] = {
#embed "../organizer/status.js"
};

static const unsigned char page_213[] = {
#embed "../organizer/style.css"
};

static const unsigned char page_214[] = {
#embed "../organizer/subscriptions.js"
};

static const unsigned char page_215[] = {
#embed "../organizer/takenout.js"
};

static const unsigned char page_216[] = {
#embed "../organizer/takings.js"
};

static const unsigned char page_217[] = {
#embed "../organizer/target.js"
};

static const unsigned char page_218[] = {
#embed "../organizer/ticks.js"
};

static const unsigned char page_219[] = {
#embed "../organizer/till.js"
};

static const unsigned char page_220[] = {
#embed "../organizer/totals.js"
};

static const unsigned char page_221[] = {
#embed "../organizer/types.js"
};

static const unsigned char page_222[] = {
#embed "../organizer/unfinished.js"
};

static const unsigned char page_223[] = {
#embed "../organizer/used.js"
};

static const unsigned char page_224[] = {
#embed "../organizer/wishes.js"
};

static const unsigned char page_225[] = {
#embed "../organizer/zones.js"
};

static const unsigned char page_226[] = {
#embed "../payment/form.js"
};

static const unsigned char page_227[] = {
#embed "../payment/own.js"
};

static const unsigned char page_228[] = {
#embed "../payment/razorpay.js"
};

static const unsigned char page_229[] = {
#embed "../payment/script.js"
};

static const unsigned char page_230[] = {
#embed "../payment/simulated.js"
};

static const unsigned char page_231[] = {
#embed "../payment/stripe.js"
};

static const struct holdfast_page pages[] = {
    {"buyer/about.js", page_0, sizeof page_0},
    {"buyer/app.js", page_1, sizeof page_1},
    {"buyer/basket.js", page_2, sizeof page_2},
    {"buyer/browser.js", page_3, sizeof page_3},
    {"buyer/changes.js", page_4, sizeof page_4},
    {"buyer/choice.js", page_5, sizeof page_5},
    {"buyer/clock.js", page_6, sizeof page_6},
    {"buyer/colour.js", page_7, sizeof page_7},
    {"buyer/embed.js", page_8, sizeof page_8},
    {"buyer/event.js", page_9, sizeof page_9},
    {"buyer/first.js", page_10, sizeof page_10},
    {"buyer/frame.css", page_11, sizeof page_11},
    {"buyer/frame.html", page_12, sizeof page_12},
    {"buyer/frame.js", page_13, sizeof page_13},
    {"buyer/geometry.js", page_14, sizeof page_14},
    {"buyer/gestures.js", page_15, sizeof page_15},
    {"buyer/hall.js", page_16, sizeof page_16},
    {"buyer/holder.js", page_17, sizeof page_17},
    {"buyer/home.js", page_18, sizeof page_18},
    {"buyer/identity.js", page_19, sizeof page_19},
    {"buyer/index.html", page_20, sizeof page_20},
    {"buyer/language.js", page_21, sizeof page_21},
    {"buyer/lettering.js", page_22, sizeof page_22},
    {"buyer/list.js", page_23, sizeof page_23},
    {"buyer/map.js", page_24, sizeof page_24},
    {"buyer/memory.js", page_25, sizeof page_25},
    {"buyer/news.js", page_26, sizeof page_26},
    {"buyer/offers.js", page_27, sizeof page_27},
    {"buyer/offline.js", page_28, sizeof page_28},
    {"buyer/order.js", page_29, sizeof page_29},
    {"buyer/orphans.js", page_30, sizeof page_30},
    {"buyer/paint.js", page_31, sizeof page_31},
    {"buyer/picker.js", page_32, sizeof page_32},
    {"buyer/plan.js", page_33, sizeof page_33},
    {"buyer/play.js", page_34, sizeof page_34},
    {"buyer/presale.js", page_35, sizeof page_35},
    {"buyer/prices.js", page_36, sizeof page_36},
    {"buyer/progress.js", page_37, sizeof page_37},
    {"buyer/purchase.js", page_38, sizeof page_38},
    {"buyer/qr.js", page_39, sizeof page_39},
    {"buyer/queue.js", page_40, sizeof page_40},
    {"buyer/reach.js", page_41, sizeof page_41},
    {"buyer/resend.js", page_42, sizeof page_42},
    {"buyer/sale.js", page_43, sizeof page_43},
    {"buyer/seats.js", page_44, sizeof page_44},
    {"buyer/selection.js", page_45, sizeof page_45},
    {"buyer/shelf.js", page_46, sizeof page_46},
    {"buyer/shop.css", page_47, sizeof page_47},
    {"buyer/shop.js", page_48, sizeof page_48},
    {"buyer/signs.js", page_49, sizeof page_49},
    {"buyer/strings.de.js", page_50, sizeof page_50},
    {"buyer/strings.en.js", page_51, sizeof page_51},
    {"buyer/strings.es.js", page_52, sizeof page_52},
    {"buyer/strings.fr.js", page_53, sizeof page_53},
    {"buyer/strings.it.js", page_54, sizeof page_54},
    {"buyer/style.css", page_55, sizeof page_55},
    {"buyer/switcher.js", page_56, sizeof page_56},
    {"buyer/theme.js", page_57, sizeof page_57},
    {"buyer/ticket.js", page_58, sizeof page_58},
    {"buyer/trouble.js", page_59, sizeof page_59},
    {"buyer/unpaid.js", page_60, sizeof page_60},
    {"buyer/venue.js", page_61, sizeof page_61},
    {"buyer/wish.js", page_62, sizeof page_62},
    {"buyer/wishes.js", page_63, sizeof page_63},
    {"buyer/words.js", page_64, sizeof page_64},
    {"buyer/worker.js", page_65, sizeof page_65},
    {"common/address.js", page_66, sizeof page_66},
    {"common/api.js", page_67, sizeof page_67},
    {"common/dom.js", page_68, sizeof page_68},
    {"common/files.js", page_69, sizeof page_69},
    {"common/grouping.js", page_70, sizeof page_70},
    {"common/groups.js", page_71, sizeof page_71},
    {"common/halls.js", page_72, sizeof page_72},
    {"common/health.js", page_73, sizeof page_73},
    {"common/presses.js", page_74, sizeof page_74},
    {"common/progress.js", page_75, sizeof page_75},
    {"common/times.js", page_76, sizeof page_76},
    {"common/trial.js", page_77, sizeof page_77},
    {"demo/earnest.svg", page_78, sizeof page_78},
    {"demo/ghosts.svg", page_79, sizeof page_79},
    {"demo/logo.svg", page_80, sizeof page_80},
    {"demo/snow-queen.svg", page_81, sizeof page_81},
    {"demo/tempest.svg", page_82, sizeof page_82},
    {"demo/terms.txt", page_83, sizeof page_83},
    {"door/app.js", page_84, sizeof page_84},
    {"door/camera.js", page_85, sizeof page_85},
    {"door/decoder.js", page_86, sizeof page_86},
    {"door/entry.js", page_87, sizeof page_87},
    {"door/gate.js", page_88, sizeof page_88},
    {"door/guests.js", page_89, sizeof page_89},
    {"door/index.html", page_90, sizeof page_90},
    {"door/keyboard.js", page_91, sizeof page_91},
    {"door/party.js", page_92, sizeof page_92},
    {"door/scanner.js", page_93, sizeof page_93},
    {"door/session.js", page_94, sizeof page_94},
    {"door/setup.js", page_95, sizeof page_95},
    {"door/store.js", page_96, sizeof page_96},
    {"door/style.css", page_97, sizeof page_97},
    {"door/sync.js", page_98, sizeof page_98},
    {"door/verdict.js", page_99, sizeof page_99},
    {"door/words.js", page_100, sizeof page_100},
    {"door/worker.js", page_101, sizeof page_101},
    {"editor/board.js", page_102, sizeof page_102},
    {"editor/controls.js", page_103, sizeof page_103},
    {"editor/desk.js", page_104, sizeof page_104},
    {"editor/dialogs.js", page_105, sizeof page_105},
    {"editor/editor.js", page_106, sizeof page_106},
    {"editor/edits.js", page_107, sizeof page_107},
    {"editor/faults.js", page_108, sizeof page_108},
    {"editor/geometry.js", page_109, sizeof page_109},
    {"editor/hall.js", page_110, sizeof page_110},
    {"editor/handles.js", page_111, sizeof page_111},
    {"editor/keys.js", page_112, sizeof page_112},
    {"editor/layout.js", page_113, sizeof page_113},
    {"editor/numbering.js", page_114, sizeof page_114},
    {"editor/paint.js", page_115, sizeof page_115},
    {"editor/panel.js", page_116, sizeof page_116},
    {"editor/parts.js", page_117, sizeof page_117},
    {"editor/picking.js", page_118, sizeof page_118},
    {"editor/reading.js", page_119, sizeof page_119},
    {"editor/saving.js", page_120, sizeof page_120},
    {"editor/style.css", page_121, sizeof page_121},
    {"editor/writing.js", page_122, sizeof page_122},
    {"operator/app.js", page_123, sizeof page_123},
    {"operator/ask.js", page_124, sizeof page_124},
    {"operator/audit.js", page_125, sizeof page_125},
    {"operator/charts.js", page_126, sizeof page_126},
    {"operator/crowd.js", page_127, sizeof page_127},
    {"operator/day.js", page_128, sizeof page_128},
    {"operator/drill.js", page_129, sizeof page_129},
    {"operator/event.js", page_130, sizeof page_130},
    {"operator/group.js", page_131, sizeof page_131},
    {"operator/hall.js", page_132, sizeof page_132},
    {"operator/history.js", page_133, sizeof page_133},
    {"operator/index.html", page_134, sizeof page_134},
    {"operator/live.js", page_135, sizeof page_135},
    {"operator/members.js", page_136, sizeof page_136},
    {"operator/metrics.js", page_137, sizeof page_137},
    {"operator/minutes.js", page_138, sizeof page_138},
    {"operator/nodes.js", page_139, sizeof page_139},
    {"operator/overview.js", page_140, sizeof page_140},
    {"operator/queue.js", page_141, sizeof page_141},
    {"operator/rates.js", page_142, sizeof page_142},
    {"operator/runbook.js", page_143, sizeof page_143},
    {"operator/runbook.txt", page_144, sizeof page_144},
    {"operator/session.js", page_145, sizeof page_145},
    {"operator/strings.de.js", page_146, sizeof page_146},
    {"operator/strings.en.js", page_147, sizeof page_147},
    {"operator/style.css", page_148, sizeof page_148},
    {"operator/tally.js", page_149, sizeof page_149},
    {"operator/trial.js", page_150, sizeof page_150},
    {"operator/verdict.js", page_151, sizeof page_151},
    {"operator/watch.js", page_152, sizeof page_152},
    {"operator/words.js", page_153, sizeof page_153},
    {"organizer/admissions.js", page_154, sizeof page_154},
    {"organizer/allotments.js", page_155, sizeof page_155},
    {"organizer/amounts.js", page_156, sizeof page_156},
    {"organizer/app.js", page_157, sizeof page_157},
    {"organizer/basket.js", page_158, sizeof page_158},
    {"organizer/booking.js", page_159, sizeof page_159},
    {"organizer/cancel.js", page_160, sizeof page_160},
    {"organizer/cashiers.js", page_161, sizeof page_161},
    {"organizer/categories.js", page_162, sizeof page_162},
    {"organizer/change.js", page_163, sizeof page_163},
    {"organizer/checkout.js", page_164, sizeof page_164},
    {"organizer/contacts.js", page_165, sizeof page_165},
    {"organizer/controls.js", page_166, sizeof page_166},
    {"organizer/corrections.js", page_167, sizeof page_167},
    {"organizer/counter.js", page_168, sizeof page_168},
    {"organizer/details.js", page_169, sizeof page_169},
    {"organizer/doubts.js", page_170, sizeof page_170},
    {"organizer/downloads.js", page_171, sizeof page_171},
    {"organizer/fields.js", page_172, sizeof page_172},
    {"organizer/figures.js", page_173, sizeof page_173},
    {"organizer/finding.js", page_174, sizeof page_174},
    {"organizer/growth.js", page_175, sizeof page_175},
    {"organizer/halls.js", page_176, sizeof page_176},
    {"organizer/holding.js", page_177, sizeof page_177},
    {"organizer/holds.js", page_178, sizeof page_178},
    {"organizer/hours.js", page_179, sizeof page_179},
    {"organizer/index.html", page_180, sizeof page_180},
    {"organizer/ledger.js", page_181, sizeof page_181},
    {"organizer/lines.js", page_182, sizeof page_182},
    {"organizer/lists.js", page_183, sizeof page_183},
    {"organizer/newshow.js", page_184, sizeof page_184},
    {"organizer/order.js", page_185, sizeof page_185},
    {"organizer/orders.js", page_186, sizeof page_186},
    {"organizer/payouts.js", page_187, sizeof page_187},
    {"organizer/pictures.js", page_188, sizeof page_188},
    {"organizer/presales.js", page_189, sizeof page_189},
    {"organizer/pricecheck.js", page_190, sizeof page_190},
    {"organizer/prices.js", page_191, sizeof page_191},
    {"organizer/problems.js", page_192, sizeof page_192},
    {"organizer/queue.js", page_193, sizeof page_193},
    {"organizer/reseating.js", page_194, sizeof page_194},
    {"organizer/reservations.js", page_195, sizeof page_195},
    {"organizer/run.js", page_196, sizeof page_196},
    {"organizer/runchanges.js", page_197, sizeof page_197},
    {"organizer/runlists.js", page_198, sizeof page_198},
    {"organizer/sale.js", page_199, sizeof page_199},
    {"organizer/sales.js", page_200, sizeof page_200},
    {"organizer/saving.js", page_201, sizeof page_201},
    {"organizer/search.js", page_202, sizeof page_202},
    {"organizer/season.js", page_203, sizeof page_203},
    {"organizer/seating.js", page_204, sizeof page_204},
    {"organizer/seatkeys.js", page_205, sizeof page_205},
    {"organizer/seatprices.js", page_206, sizeof page_206},
    {"organizer/session.js", page_207, sizeof page_207},
    {"organizer/shop.js", page_208, sizeof page_208},
    {"organizer/show.js", page_209, sizeof page_209},
    {"organizer/shows.js", page_210, sizeof page_210},
    {"organizer/signin.js", page_211, sizeof page_211},
    {"organizer/status.js", page_212, sizeof page_212},
    {"organizer/style.css", page_213, sizeof page_213},
    {"organizer/subscriptions.js", page_214, sizeof page_214},
    {"organizer/takenout.js", page_215, sizeof page_215},
    {"organizer/takings.js", page_216, sizeof page_216},
    {"organizer/target.js", page_217, sizeof page_217},
    {"organizer/ticks.js", page_218, sizeof page_218},
    {"organizer/till.js", page_219, sizeof page_219},
    {"organizer/totals.js", page_220, sizeof page_220},
    {"organizer/types.js", page_221, sizeof page_221},
    {"organizer/unfinished.js", page_222, sizeof page_222},
    {"organizer/used.js", page_223, sizeof page_223},
    {"organizer/wishes.js", page_224, sizeof page_224},
    {"organizer/zones.js", page_225, sizeof page_225},
    {"payment/form.js", page_226, sizeof page_226},
    {"payment/own.js", page_227, sizeof page_227},
    {"payment/razorpay.js", page_228, sizeof page_228},
    {"payment/script.js", page_229, sizeof page_229},
    {"payment/simulated.js", page_230, sizeof page_230},
    {"payment/stripe.js", page_231, sizeof page_231},
};

const struct holdfast_page *holdfast_pages(size_t *count) {
    *count = sizeof pages / sizeof *pages;
    return pages;
}
