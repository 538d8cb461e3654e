import HTTPProtocol
import Inventory
import NodeCore

extension RouteGroup {
    static let personalData = RouteGroup(
        routes: [
            Route(
                .erasePersonalData, .delete, "/users/{id}/personal-data", [.text()],
                for: .organizer, "Erase a user's names, email addresses and metadata", [.anyName],
                answers: [.empty]
            ) { request, _ throws(Problem) in
                let user = request.incoming.parameter
                try FieldRule.requireID(user, "user_id")
                let organization = Owner(request.incoming.owner).organization
                return .write(
                    .erasePersonalData(ErasePersonalData(user: user, organization: organization)))
            }
        ], documents: [])
}
