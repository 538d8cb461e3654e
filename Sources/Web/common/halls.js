// A date that gains seats gets another venue, but stays a date of its play.

/** @typedef {{venue_id: string, former_venue_ids?: string[]}} Placed */

/**
 * The id of the venue that the show's hall began as.
 * @param {Placed} show
 * @param {Placed[]} shows tell which hall it is if the show was created in an extended one
 */
export function firstHall(show, shows) {
  const own = show.former_venue_ids?.[0] ?? show.venue_id;
  const grown = shows.find(({ venue_id: id, former_venue_ids: former }) =>
    former && former[0] !== own && (id === own || former.includes(own)));
  return grown?.former_venue_ids?.[0] ?? own;
}
